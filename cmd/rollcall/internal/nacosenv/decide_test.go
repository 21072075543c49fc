package nacosenv

import (
	"fmt"
	"strings"
	"testing"
)

// envOf reads NAME=VALUE;NAME=VALUE.
func envOf(text string) Env {
	values := map[string]string{}
	for pair := range strings.SplitSeq(text, ";") {
		name, value, _ := strings.Cut(pair, "=")
		values[name] = value
	}
	return func(name string) string { return values[name] }
}

func TestDecide_ReadsBooleansAsSpringDoes(t *testing.T) {
	for want, spellings := range map[bool][]string{
		true:  {"true", "TRUE", " True\r", "on", "Yes", "1", `"true"`, "'true'"},
		false: {"false", "OFF", "no", "0", "", " "},
	} {
		for _, text := range spellings {
			if d, err := Decide(envOf("NACOS_AUTH_ENABLE="+text), Node{Empty: true}); err != nil || d.Auth != want || (d.AuthBy != "") != want {
				t.Errorf("%q: %+v, %v", text, d, err)
			}
		}
	}
}

func TestDecide(t *testing.T) {
	const auth, servers, database = "NACOS_AUTH_ENABLE=true;", "NACOS_SERVERS=a:8848 b:8848,b:8849;", "MYSQL_SERVICE_PASSWORD=hunter2;"
	empty := Node{Empty: true}
	for name, c := range map[string]struct {
		env        string
		node       Node
		does, says string
	}{
		"no variables":         {"MODE=cluster;JVM_XMX=1g;JAVA_OPT=1;NACOS_APPLICATION_PORT=8848", empty, "", ""},
		"accounts":             {auth, empty, "auth save", "turns accounts on"},
		"old tokens":           {auth, empty, "auth save", "restart the applications"},
		"the property":         {"NACOS_AUTH_ENABLE=false;NACOS_CORE_AUTH_ENABLED=true", empty, "auth save", "NACOS_CORE_AUTH_ENABLED"},
		"a JVM option":         {"JAVA_OPT=-Dpassword=hunter2 -Dnacos.core.auth.enabled=true -Xss1m", empty, "auth save", "JAVA_OPT"},
		"a repeated option":    {"JAVA_OPT=-Dnacos.core.auth.enabled=false -Dnacos.core.auth.enabled=true", empty, "auth save", "JAVA_OPT"},
		"a quoted option":      {`JAVA_TOOL_OPTIONS=-Dnacos.core.auth.enabled="true" -Xss1m`, empty, "auth save", "JAVA_TOOL_OPTIONS"},
		"other options":        {"JDK_JAVA_OPTIONS=-Xss1m", empty, "", ""},
		"a slip":               {"NACOS_AUTH_ENABLE=ture", empty, "save refuse", `"ture" is neither`},
		"a slip, old node":     {"NACOS_AUTH_ENABLE=ture", Node{}, "", "stay off"},
		"own setting":          {auth, Node{Empty: true, Auth: new(false)}, "save", "wins"},
		"own setting removed":  {auth, Node{Kept: &Record{}}, "auth save", "turns accounts on"},
		"own setting later":    {"", Node{Kept: &Record{Auth: true}, Auth: new(false)}, "", ""},
		"variables removed":    {"", Node{Kept: &Record{true, true}}, "auth wait", "stay on"},
		"variable false later": {"NACOS_AUTH_ENABLE=false", Node{Kept: &Record{Auth: true}}, "auth", "--auth=false"},
		"earlier release":      {auth + servers + database, Node{}, "", "accounts stay OFF"},
		"servers":              {servers, empty, "refuse", "ROLLCALL_JOIN=a:7848,b:7848,b:7849 "},
		"servers and --join":   {servers, Node{Empty: true, Joins: true}, "", ""},
		"replicas":             {"NACOS_REPLICAS=3", empty, "refuse", "ROLLCALL_BOOTSTRAP_EXPECT=3 "},
		"replicas and --join":  {"NACOS_REPLICAS=3", Node{Empty: true, Joins: true}, "", ""},
		"replicas, old node":   {"NACOS_REPLICAS=3", Node{}, "", "NACOS_REPLICAS"},
		"one replica":          {"NACOS_REPLICAS=1", empty, "", ""},
		"in lower case":        {"nacos_core_auth_enabled=true", empty, "auth save", "nacos_core_auth_enabled"},
		"one server":           {"NACOS_SERVERS= a:8848  a:8848", empty, "", ""},
		"standalone":           {servers + "MODE=standalone", empty, "", "NACOS_SERVERS is ignored"},
		"database":             {database, empty, "wait save", "unavailable"},
		"platform":             {"SPRING_DATASOURCE_PLATFORM=postgresql", empty, "wait save", "unavailable"},
		"host":                 {"MYSQL_SERVICE_HOST=db", empty, "wait save", "unavailable"},
		"a Kubernetes Service": {"MYSQL_SERVICE_HOST=10.0.0.1;MYSQL_SERVICE_PORT=3306;MYSQL_PORT=tcp://10.0.0.1:3306", empty, "", ""},
		"development":          {servers + database, Node{Empty: true, Dev: true}, "", ""},
		"no counterpart":       {"NACOS_AUTH_TOKEN=hunter2;NACOS_APPLICATION_PORT=80", empty, "", "--http-addr"},
	} {
		d, err := Decide(envOf(c.env), c.node)
		var does []string
		for i, holds := range []bool{d.AuthBy != "", d.AwaitImport, d.Save, err != nil} {
			if holds {
				does = append(does, []string{"auth", "wait", "save", "refuse"}[i])
			}
		}
		said := fmt.Sprint(d.Warnings, err)
		if strings.Join(does, " ") != c.does || !strings.Contains(said, c.says) || c.says == "" && d.Warnings != nil || strings.Contains(said, "hunter2") {
			t.Errorf("%s: does %v and says %s; want %q and %q", name, does, said, c.does, c.says)
		}
	}
}
