// Package nacosenv decides what the variables of Nacos' container image mean for a node that has taken its
// place. Ignoring them would give an open server, several clusters of one node, or clients that delete their
// snapshots. Decide is pure; Load and Save keep its result in the data directory.
package nacosenv

import (
	"fmt"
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

// authOption finds the property among the options of the JVM.
var authOption = regexp.MustCompile(`-[D-]nacos\.core\.auth\.enabled=["']?([^\s"']*)`)

// authVariables hold the property, or with JAVA_ in their names, options of the JVM.
var authVariables = []string{"NACOS_AUTH_ENABLE", "NACOS_CORE_AUTH_ENABLED", "nacos_core_auth_enabled", "nacos.core.auth.enabled",
	"JAVA_OPT", "JAVA_OPT_EXT", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}

// auth reads the image's variable and the other ways to set the property behind it; any that is true wins.
// by names the deciding one, and is empty if none is set.
func (e Env) auth() (on bool, by string, err error) {
	for _, name := range authVariables {
		text := e.value(name)
		if options := authOption.FindAllStringSubmatch(text, -1); options != nil {
			text = options[len(options)-1][1] // the JVM takes the last
		} else if strings.Contains(name, "JAVA_") {
			continue
		}
		switch strings.ToLower(text) { // Spring's spellings
		case "":
		case "true", "on", "yes", "1":
			return true, name, nil
		case "false", "off", "no", "0":
			by = name
		default:
			by, err = name, fmt.Errorf("%s: %.40q is neither true nor false: correct it, or set --auth (ROLLCALL_AUTH)", name, text)
		}
	}
	return false, by, err
}

// cluster is what a variable says about the members of the Nacos cluster.
type cluster struct {
	by   string
	size int
	// servers is empty if only their number is known, as in Kubernetes manifests that find them by DNS.
	servers []string
}

func (e Env) cluster() cluster {
	servers := slices.Compact(slices.Sorted(slices.Values(input.Addresses(e.value("NACOS_SERVERS")))))
	if replicas, err := strconv.Atoi(e.value("NACOS_REPLICAS")); err == nil && len(servers) < 2 {
		return cluster{by: "NACOS_REPLICAS", size: replicas}
	}
	return cluster{"NACOS_SERVERS", len(servers), servers}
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
	{"NACOS_AUTH_ADMIN_ENABLE", "false", "--auth (ROLLCALL_AUTH) guards all routes, and without it none is guarded"},
	{"NACOS_AUTH_CONSOLE_ENABLE", "false", "--auth (ROLLCALL_AUTH) guards the console together with all routes"},
	{"NACOS_AUTH_SYSTEM_TYPE", "nacos", "--ldap-url (ROLLCALL_LDAP_URL) and --oidc-issuer (ROLLCALL_OIDC_ISSUER) turn company sign-in on"},
	{"NACOS_CONSOLE_PORT", "", "the console is at /ui/ on the HTTP port"},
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
