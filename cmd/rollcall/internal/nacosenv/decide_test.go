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

// chart has the variables of Nacos' Helm chart.
const chart = "SERVICE_NAME=nacos-hs;DOMAIN_NAME=cluster.local;POD_NAMESPACE=default;PREFER_HOST_MODE=hostname;"

func TestDecide(t *testing.T) {
	const auth, servers, database = "NACOS_AUTH_ENABLE=true;", "NACOS_SERVERS=a:8848 b:8848,b:8849;", "MYSQL_SERVICE_PASSWORD=hunter2;"
	empty := Node{Empty: true}
	for name, c := range map[string]struct {
		env        string
		node       Node
		does, says string
	}{
		"no variables":            {"SERVICE_NAME=shop;DOMAIN_NAME=shop.example;JVM_XMX=1g;JAVA_OPT=1", empty, "", ""},
		"open":                    {"NACOS_AUTH_ENABLE=false", empty, "save open", ""},
		"open, old node":          {"NACOS_AUTH_ENABLE=false", Node{}, "save open", ""},
		"open and own setting":    {"NACOS_AUTH_ENABLE=false", Node{Auth: new(true)}, "save", ""},
		"a guarded admin API":     {"NACOS_AUTH_ENABLE=false;NACOS_AUTH_ADMIN_ENABLE=true", empty, "save open guard", ""},
		"an open admin API":       {"NACOS_AUTH_ADMIN_ENABLE=false", empty, "", ""},
		"the default port":        {"JVM_XMX=1g;JAVA_OPT=1;NACOS_APPLICATION_PORT=8848", empty, "", ""},
		"accounts":                {auth, empty, "auth save", "turns accounts on"},
		"old tokens":              {auth, empty, "auth save", "restart the applications"},
		"the property":            {"NACOS_AUTH_ENABLE=false;NACOS_CORE_AUTH_ENABLED=true", empty, "auth save", "NACOS_CORE_AUTH_ENABLED"},
		"a JVM option":            {"JAVA_OPT=-Dpassword=hunter2 -Dnacos.core.auth.enabled=true -Xss1m", empty, "auth save", "JAVA_OPT"},
		"a repeated option":       {"JAVA_OPT=-Dnacos.core.auth.enabled=false -Dnacos.core.auth.enabled=true", empty, "auth save", "JAVA_OPT"},
		"a quoted option":         {`JAVA_TOOL_OPTIONS=-Dnacos.core.auth.enabled="true" -Xss1m`, empty, "auth save", "JAVA_TOOL_OPTIONS"},
		"other options":           {"JDK_JAVA_OPTIONS=-Xss1m", empty, "", ""},
		"a slip":                  {"NACOS_AUTH_ENABLE=ture", empty, "save refuse", `"ture" is neither`},
		"a slip, old node":        {"NACOS_AUTH_ENABLE=ture", Node{}, "", "is ignored"},
		"own setting":             {auth, Node{Empty: true, Auth: new(false)}, "save", "wins"},
		"own setting removed":     {auth, Node{Kept: &Record{}}, "auth save", "turns accounts on"},
		"own setting later":       {"", Node{Kept: &Record{Auth: true}, Auth: new(false)}, "", ""},
		"variables removed":       {"", Node{Kept: &Record{Auth: true, AwaitImport: true}}, "auth wait", "stay on"},
		"variable false later":    {"NACOS_AUTH_ENABLE=false", Node{Kept: &Record{Auth: true}}, "auth", "--auth=false"},
		"earlier release":         {auth + servers + database, Node{}, "", "set up without it"},
		"servers":                 {servers, empty, "refuse", "ROLLCALL_JOIN=a:7848,b:7848,b:7849 "},
		"servers and --join":      {servers, Node{Empty: true, Joins: true}, "", ""},
		"replicas":                {"NACOS_REPLICAS=3", empty, "refuse", "ROLLCALL_BOOTSTRAP_EXPECT=3 "},
		"replicas and --join":     {"NACOS_REPLICAS=3", Node{Empty: true, Joins: true}, "", ""},
		"replicas, old node":      {"NACOS_REPLICAS=3", Node{}, "", "NACOS_REPLICAS"},
		"one replica":             {"NACOS_REPLICAS=1", empty, "", ""},
		"the mode":                {"MODE=cluster", empty, "refuse", "MODE=standalone"},
		"the mode, quoted":        {`MODE="Cluster"`, Node{Empty: true, Marked: true}, "refuse", "ROLLCALL_JOIN="},
		"the mode and --join":     {"MODE=cluster", Node{Empty: true, Joins: true}, "", ""},
		"the mode and one name":   {"MODE=cluster;NACOS_SERVERS=nacos-hs:8848", empty, "refuse", "MODE=cluster"},
		"the chart":               {chart, empty, "refuse", "Helm chart"},
		"the chart, one replica":  {chart + "NACOS_REPLICAS=1", empty, "", ""},
		"in lower case":           {"nacos_core_auth_enabled=true", empty, "auth save", "nacos_core_auth_enabled"},
		"one server":              {"NACOS_SERVERS= a:8848  a:8848", empty, "refuse", "MODE=standalone"},
		"standalone":              {servers + "MODE=standalone", empty, "save", "NACOS_SERVERS is ignored"},
		"database":                {database, empty, "wait save", "unavailable"},
		"platform":                {"SPRING_DATASOURCE_PLATFORM=postgresql", empty, "wait save", "unavailable"},
		"host":                    {"MYSQL_SERVICE_HOST=db", empty, "wait save", "unavailable"},
		"a Kubernetes Service":    {"MYSQL_SERVICE_HOST=10.0.0.1;MYSQL_SERVICE_PORT=3306;MYSQL_PORT=tcp://10.0.0.1:3306", empty, "", ""},
		"a member list":           {"MEMBER_LIST=a:8848?raft_port=8807,b?raft_port=8808,c:8848", empty, "refuse", "ROLLCALL_JOIN=a:7848,b:7848,c:7848 "},
		"members in an option":    {"JAVA_OPT=-Dnacos.member.list=a:8848,b:8848 -Dx=hunter2", empty, "refuse", "remove nacos.member.list in JAVA_OPT"},
		"members and one replica": {"NACOS_REPLICAS=1;NACOS_MEMBER_LIST=a,b", empty, "refuse", "NACOS_MEMBER_LIST names 2"},
		"no members":              {"JAVA_OPT=-Dnacos.member.list= -Xss1m -Xmx1g", empty, "", ""},
		"members and --join":      {"MEMBER_LIST=a,b", Node{Empty: true, Joins: true}, "", ""},
		"members, standalone":     {"MEMBER_LIST=a,b;MODE=standalone", empty, "save", "MEMBER_LIST is ignored"},
		"standalone by option":    {"JAVA_OPT=-Dnacos.standalone=true -Dnacos.member.list=a,b", empty, "", ""},
		"embedded":                {"EMBEDDED_STORAGE=embedded", empty, "save", "ROLLCALL_AWAIT_IMPORT"},
		"the quick start":         {"MODE=standalone", empty, "save", "rollcall configs import"},
		"embedded, old node":      {"MODE=standalone", Node{}, "", ""},
		"embedded, decided":       {"MODE=standalone", Node{Empty: true, AwaitImport: new(true)}, "", ""},
		"database, own wait":      {database, Node{Empty: true, AwaitImport: new(true)}, "save", ""},
		"database, no wait":       {database, Node{Kept: &Record{AwaitImport: true}, AwaitImport: new(false)}, "", ""},
		"development":             {servers + database, Node{Empty: true, Dev: true}, "", ""},
		"DNS":                     {"NACOS_NAMING_DNS_ENABLED=true", empty, "", "SERVICE.GROUP.NAMESPACE.rollcall"},
		"no counterpart":          {"NACOS_AUTH_TOKEN=hunter2;NACOS_APPLICATION_PORT=80", empty, "", "--http-addr"},
	} {
		d, err := Decide(envOf(c.env), c.node)
		var does []string
		for i, holds := range []bool{d.AuthBy != "", d.WaitBy != "", d.Save, err != nil, d.OpenBy != "", d.GuardAdmin} {
			if holds {
				does = append(does, []string{"auth", "wait", "save", "refuse", "open", "guard"}[i])
			}
		}
		said := fmt.Sprint(d.Warnings, err)
		if strings.Join(does, " ") != c.does || !strings.Contains(said, c.says) || c.says == "" && d.Warnings != nil || strings.Contains(said, "hunter2") {
			t.Errorf("%s: does %v and says %s; want %q and %q", name, does, said, c.does, c.says)
		}
	}
}

func TestDecide_AsksWhatTheVariablesLeaveOpen(t *testing.T) {
	const token = "NACOS_AUTH_TOKEN=hunter2;NACOS_AUTH_IDENTITY_KEY=hunter2;NACOS_AUTH_IDENTITY_VALUE=hunter2;"
	empty, ours := Node{Empty: true}, Node{Kept: &Record{}, Marked: true}
	for name, c := range map[string]struct {
		env          string
		node         Node
		asks, advice string
	}{
		"a token":                 {token + "MODE=standalone", empty, "", ""},
		"a variable, added later": {"NACOS_AUTH_ENABLE=true", Node{Marked: true}, "accounts strict", "set --auth"},
		"an ignored variable":     {token + "NACOS_AUTH_ENABLE=true", Node{}, "accounts", "set --auth"},
		"decided against":         {token + "NACOS_AUTH_ENABLE=false", ours, "", ""},
		"decided for":             {token + "NACOS_AUTH_ENABLE=true", ours, "", ""},
		"own setting":             {token, Node{Empty: true, Auth: new(false)}, "", ""},
		"on since earlier":        {token, Node{Kept: &Record{Auth: true}}, "", ""},
		"the chart":               {chart, ours, "cluster strict", "--join"},
		"the chart, older":        {chart, Node{}, "cluster", "--join"},
		"the chart, standalone":   {chart + "MODE=standalone", ours, "", ""},
		"the chart and --join":    {chart, Node{Empty: true, Joins: true}, "", ""},
		"the mode":                {"MODE=cluster", ours, "cluster strict", "MODE=standalone"},
		"the mode, one replica":   {"MODE=cluster;NACOS_REPLICAS=1", empty, "", ""},
		"members, older":          {"MEMBER_LIST=a,b,c", Node{}, "cluster", "--join"},
		"development":             {token + chart, Node{Empty: true, Dev: true}, "", ""},
	} {
		d, err := Decide(envOf(c.env), c.node)
		asks, logged := "", fmt.Sprint(d.Warnings)
		for _, q := range d.Questions {
			if asks += q.Topic; q.Strict {
				asks += " strict"
			}
			if !strings.Contains(q.Advice, c.advice) || !strings.Contains(logged, q.Problem+": "+q.Advice) || d.AuthBy != "" || d.Save {
				t.Errorf("%s: %+v", name, d)
			}
		}
		if err != nil || asks != c.asks || strings.Contains(logged, "hunter2") {
			t.Errorf("%s: asks %q, want %q: %s %v", name, asks, c.asks, logged, err)
		}
	}
}

// A founder has no --join, and others may have joined it since.
func TestDecide_TellsNoFounderToEmptyADirectory(t *testing.T) {
	for _, env := range []string{"MODE=cluster", "MEMBER_LIST=a,b,c"} {
		d, _ := Decide(envOf(env), Node{})
		if said := strings.Join(d.Warnings, "\n"); !strings.HasPrefix(said, "if `rollcall members` shows only this node") || strings.Contains(said, "empty") {
			t.Errorf("%s: %s", env, said)
		}
	}
}

func TestDecide_ALeftoverFalseDoesNotReplaceAForgottenAuth(t *testing.T) {
	env := envOf("NACOS_AUTH_ENABLE=false")
	first, _ := Decide(env, Node{Auth: new(true)})
	later, err := Decide(env, Node{Kept: &first.Record})
	if err != nil || later.OpenBy != "" || later.AuthBy == "" {
		t.Errorf("%+v, %v", later, err)
	}
}
