// Package nacosenv decides what the variables of Nacos' container image mean for a node that has taken its
// place. Ignoring them would give an open server, several clusters of one node, or clients that delete their
// snapshots. Decide is pure; Load and Save keep its result in the data directory.
package nacosenv

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// Env is the value of a variable, or "" if it is not set, like os.Getenv.
type Env func(name string) string

// value also drops quotes, which env files and the list form of Compose pass on.
func (e Env) value(name string) string { return input.Trim(strings.Trim(input.Trim(e(name)), `"'`)) }

// jvmVariables hold options of the JVM.
var jvmVariables = []string{"JAVA_OPT", "JAVA_OPT_EXT", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}

// property yields the variables that set a property of Nacos, each with its value: the image's own for it, if any,
// Spring's spellings of its name, and the options of the JVM.
func (e Env) property(property string, ofImage ...string) iter.Seq2[string, string] {
	option := regexp.MustCompile(`-[D-]` + regexp.QuoteMeta(property) + `=["']?([^\s"']*)`)
	spelled := strings.ReplaceAll(property, ".", "_")
	return func(yield func(variable, value string) bool) {
		for _, name := range slices.Concat(ofImage, []string{strings.ToUpper(spelled), spelled, property}, jvmVariables) {
			text := e.value(name)
			if options := option.FindAllStringSubmatch(text, -1); options != nil {
				text = options[len(options)-1][1] // the JVM takes the last
			} else if slices.Contains(jvmVariables, name) {
				continue
			}
			if text != "" && !yield(name, text) {
				return
			}
		}
	}
}

// Spring's spellings of the truth values.
var springTrue, springFalse = []string{"true", "on", "yes", "1"}, []string{"false", "off", "no", "0"}

// auth reads the image's variable and the other ways to set the property behind it; any that is true wins.
// by names the deciding one, and is empty if none is set.
func (e Env) auth() (on bool, by string, err error) {
	for name, text := range e.property("nacos.core.auth.enabled", "NACOS_AUTH_ENABLE") {
		switch word := strings.ToLower(text); {
		case slices.Contains(springTrue, word):
			return true, name, nil
		case slices.Contains(springFalse, word):
			by = name
		default:
			by, err = name, fmt.Errorf("%s: %.40q is neither true nor false: correct it, or set --auth (ROLLCALL_AUTH)", name, text)
		}
	}
	return false, by, err
}

// first is the first of some variables that is set, or empty.
func (e Env) first(names ...string) string {
	for _, name := range names {
		if e.value(name) != "" {
			return name
		}
	}
	return ""
}

// guardsAdmin reports whether Nacos 3 was told to ask for a login on its admin API.
func (e Env) guardsAdmin() bool {
	for _, text := range e.property("nacos.core.auth.admin.enabled", "NACOS_AUTH_ADMIN_ENABLE") {
		if slices.Contains(springTrue, strings.ToLower(text)) {
			return true
		}
	}
	return false
}

// cluster is what a variable says about the members of the Nacos cluster.
type cluster struct {
	by   string
	size int
	// servers is empty if only their number is known, as in Kubernetes manifests that find them by DNS.
	servers []string
}

// cluster is the first statement of several members. Otherwise its size is 1, or 0 if no variable states one.
func (e Env) cluster() cluster {
	c := listed("NACOS_SERVERS", e.value("NACOS_SERVERS"))
	if replicas, err := strconv.Atoi(e.value("NACOS_REPLICAS")); err == nil && c.size < 2 && replicas > c.size {
		c = cluster{by: "NACOS_REPLICAS", size: replicas}
	}
	for name, list := range e.property("nacos.member.list", "MEMBER_LIST") {
		if slices.Contains(jvmVariables, name) {
			name = "nacos.member.list in " + name
		}
		if members := listed(name, list); c.size < 2 && members.size > c.size && !e.standaloneOption() {
			c = members
		}
	}
	return c
}

// listed reads a list of servers, each of which may have parameters, as in a:8848?raft_port=8807.
func listed(by, list string) cluster {
	servers := input.Addresses(list)
	for i := range servers {
		servers[i], _, _ = strings.Cut(servers[i], "?")
	}
	servers = slices.Compact(slices.Sorted(slices.Values(servers)))
	return cluster{by, len(servers), servers}
}

// standaloneOption reports whether the property that MODE=standalone stands for is set directly.
func (e Env) standaloneOption() bool {
	for _, text := range e.property("nacos.standalone") {
		return strings.EqualFold(text, "true")
	}
	return false
}

// clusterHint names what the servers of a cluster have, but a single one can have too, or is empty. Nacos' Helm chart finds its
// members by DNS. Other platforms set SERVICE_NAME and DOMAIN_NAME as well, so it takes a third variable of the chart.
func (e Env) clusterHint() string {
	switch mode := strings.ToLower(e.value("MODE")); {
	case mode == "standalone" || e.standaloneOption():
	case mode == "cluster":
		return "MODE=cluster"
	case e.value("NACOS_SERVERS") != "": // without MODE, Nacos' image runs as a cluster
		return "NACOS_SERVERS"
	case e.value("SERVICE_NAME") != "" && e.value("DOMAIN_NAME") != "" &&
		e.first("POD_NAMESPACE", "PREFER_HOST_MODE", "NACOS_SERVER_PORT", "NACOS_APPLICATION_PORT") != "":
		return "SERVICE_NAME with DOMAIN_NAME, as in Nacos' Helm chart,"
	}
	return ""
}

// embedded names a setting with which Nacos uses its embedded database unless it is given another, or is empty.
func (e Env) embedded() string {
	for _, setting := range []string{"EMBEDDED_STORAGE=embedded", "MODE=standalone", "SPRING_DATASOURCE_PLATFORM=derby",
		"SPRING_DATASOURCE_PLATFORM=embedded", "SPRING_SQL_INIT_PLATFORM=derby", "SPRING_SQL_INIT_PLATFORM=embedded"} {
		if name, value, _ := strings.Cut(setting, "="); strings.EqualFold(e.value(name), value) {
			return setting
		}
	}
	return ""
}

// database names a variable which says that Nacos kept its configurations in a database server, or is empty.
func (e Env) database() string {
	for _, name := range []string{"SPRING_DATASOURCE_PLATFORM", "SPRING_SQL_INIT_PLATFORM"} {
		if platform := strings.ToLower(e.value(name)); platform != "" && platform != "derby" && platform != "embedded" {
			return name
		}
	}
	// Kubernetes gives every pod MYSQL_SERVICE_HOST, MYSQL_SERVICE_PORT and MYSQL_PORT=tcp://... for a Service named
	// mysql, and MYSQL_SERVICE_PORT=tcp://... for one named mysql-service.
	linked := func(name string) bool { return strings.HasPrefix(e(name), "tcp://") }
	for _, part := range []string{"HOST", "PORT", "DB_NAME", "USER", "PASSWORD", "DB_PARAM"} {
		name := "MYSQL_SERVICE_" + part
		if injected := linked(name) || linked("MYSQL_PORT") && (part == "HOST" || part == "PORT"); e.value(name) != "" && !injected {
			return name
		}
	}
	return ""
}

// withoutEffect are the variables that rollcall does not follow. With the value harmless, it does the same anyway.
var withoutEffect = []struct{ name, harmless, instead string }{
	{"NACOS_APPLICATION_PORT", "8848", "--http-addr (ROLLCALL_HTTP_ADDR) sets the port"},
	{"NACOS_SERVER_IP", "", "--advertise (ROLLCALL_ADVERTISE) sets the node's own address"},
	{"SERVER_SERVLET_CONTEXTPATH", "/nacos", "--context-path (ROLLCALL_CONTEXT_PATH) sets the path"},
	{"NACOS_AUTH_TOKEN_EXPIRE_SECONDS", "18000", "--auth-token-ttl (ROLLCALL_AUTH_TOKEN_TTL) sets how long a login is good"},
	{"NACOS_AUTH_CONSOLE_ENABLE", "false", "--auth (ROLLCALL_AUTH) guards the console together with all routes"},
	{"NACOS_AUTH_SYSTEM_TYPE", "nacos", "--ldap-url (ROLLCALL_LDAP_URL) and --oidc-issuer (ROLLCALL_OIDC_ISSUER) turn company sign-in on"},
	{"NACOS_CONSOLE_PORT", "", "the console is at /ui/ on the HTTP port"},
	{"NACOS_NAMING_DNS_ENABLED", "false", "--dns-addr (ROLLCALL_DNS_ADDR) turns DNS on, and programs must ask for " +
		"SERVICE.GROUP.NAMESPACE.rollcall instead of SERVICE.nacos or SERVICE.GROUP.nacos"},
	{"NACOS_AUTH_TOKEN", "", "the cluster makes its own key for tokens"},
	{"NACOS_AUTH_IDENTITY_KEY", "", "no header replaces a login, and nodes know each other by --cluster-secret-file"},
}

// ignored shows no value, since some are secrets.
func (e Env) ignored() (warnings []string) {
	for _, v := range withoutEffect {
		if text := e.value(v.name); text != "" && !strings.EqualFold(text, v.harmless) {
			warnings = append(warnings, v.name+" has no effect: "+v.instead)
		}
	}
	return warnings
}
