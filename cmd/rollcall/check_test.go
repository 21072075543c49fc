package main

import (
	"bytes"
	"cmp"
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/server"
)

// checkCase is one run of serve --check in an empty directory, whose subdirectory home is $HOME.
type checkCase struct {
	file  string
	env   map[string]string
	args  []string
	nodes map[string]string // id by data directory
	code  int
	says  []string
}

func (c checkCase) run(t *testing.T) string {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("HOME", "home")
	for name, value := range c.env {
		t.Setenv(name, value)
	}
	for dir, id := range c.nodes {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := identity.Save(dir, identity.Identity{Format: identity.Format, Node: id, Incarnation: "1"}); err != nil {
			t.Fatal(err)
		}
	}
	for name, content := range map[string]string{"rc.yaml": cmp.Or(c.file, "{}"), "secret": "a secret for tests only"} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	code := run(t.Context(), append([]string{"serve", "--check", "--config", "rc.yaml"}, c.args...), &out, &out)
	text := regexp.MustCompile(` +`).ReplaceAllString(out.String(), " ")
	if code != c.code {
		t.Errorf("exit %d, want %d:\n%s", code, c.code, text)
	}
	for _, want := range c.says {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
	return text
}

func TestCheck_ReadsWhatPeopleType(t *testing.T) {
	type env = map[string]string
	const recipient = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"
	cluster := []string{"--cluster-secret-file", "secret\r", "--advertise", "a:1 "}
	for name, c := range map[string]checkCase{
		"sources": {file: "log-level: warn\nlog-format: text", env: env{"ROLLCALL_LOG_FORMAT": "json\r"}, args: []string{"--auth=on"},
			says: []string{"log-level warn rc.yaml: line 1", "log-format json ROLLCALL_LOG_FORMAT", "auth true flag", "log-store wal default"}},
		"empty document":  {file: "---\n# note\n---\nauth: true\n", says: []string{"auth true"}},
		"second document": {file: "log-level: warn\n---\nauth: true\n", code: 2, says: []string{"rc.yaml: line 3: holds more than one"}},
		"numbers as text": {file: "node-id: '010'\ndata-dir: '2026.10'\nbackup-keep: 010", says: []string{"node-id 010", "data-dir 2026.10", "backup-keep 10"}},
		"mark and words":  {file: "\ufeffauth: yes\r\nauth-token-ttl: 7d\r\nconfig-service: off", says: []string{"auth true", "auth-token-ttl 168h", "config-service false"}},
		"GBK":             {file: "auth: true\ndata-dir: \xca\xfd\xbe\xdd", code: 2, says: []string{"line 2", "UTF-8"}},
		"home":            {file: "data-dir: ~/rc\nbackup-dir: ${HOME}/b", says: []string{"data-dir home/rc", "backup-dir home/b"}},
		"recipient":       {env: env{"ROLLCALL_BACKUP_RECIPIENT": recipient + "\r"}, says: []string{"backup-recipient " + recipient}},
		"unset recipient": {file: "backup-dir: backups\nbackup-recipient: " + recipient, env: env{"ROLLCALL_BACKUP_RECIPIENT": ""}, code: 2, says: []string{"--backup-recipient is empty (ROLLCALL_BACKUP_RECIPIENT)"}},
		"unset key file":  {file: "backup-dir: backups", env: env{"ROLLCALL_BACKUP_RECIPIENTS_FILE": ""}, code: 2, says: []string{"--backup-recipients-file is empty"}},
		"no backups":      {env: env{"ROLLCALL_BACKUP_RECIPIENT": ""}, says: []string{"backup-keep"}},
		"bad recipient":   {file: "backup-recipient: [" + recipient + ", age1typo]", code: 2, says: []string{"--backup-recipient: value 2 is not"}},
		"bad recipients":  {file: "backup-recipients-file: secret", code: 2, says: []string{"--backup-recipients-file: secret: line 1 is not"}},
		"unset variable":  {file: "data-dir: ${NO_SUCH_VARIABLE}/rc", code: 2, says: []string{"line 1: data-dir", "has no value"}},
		"list flag":       {args: append(cluster, "--join", "a:1, b:1, c:1,"), says: []string{"join a:1,b:1,c:1 flag"}},
		"list variable":   {args: cluster, env: env{"ROLLCALL_JOIN": "a:1\nb:1\nc:1\n"}, says: []string{"join a:1,b:1,c:1 ROLLCALL_JOIN"}},
		"only separators": {args: []string{"--join", ","}, code: 2, says: []string{"no item"}},
		"repeated list":   {file: "join: [&a " + strings.Repeat("x", 1000) + strings.Repeat(", *a", 100) + "]", code: 2, says: []string{"longer than 64 KiB"}},
		"folded list":     {args: cluster, file: "join:\n  a:1\n  b:1\n", says: []string{"join a:1,b:1 rc.yaml"}},
		"empty boolean":   {env: env{"ROLLCALL_AUTH": ""}, code: 2, says: []string{"ROLLCALL_AUTH", "true or false"}},
		"no unit":         {file: "\nsession-ttl: 30", code: 2, says: []string{"line 2: session-ttl", "such as 30s"}},
		"misspelt key":    {file: "data_dir: x\ncheck: true", code: 2, says: []string{"write data-dir", `line 2: unknown key "check"`}},
		"missing key":     {file: "http-tls-cert-file: secret\nhttp-tls-key-file: secret", code: 1, says: []string{"secret: holds no PEM"}},
		"other node":      {file: "node-id: n2\ndata-dir: d", nodes: env{"d": "n1"}, code: 1, says: []string{"belongs to node n1"}},
	} {
		t.Run(name, func(t *testing.T) { c.run(t) })
	}
}

func TestCheck_ComposeOpensAClusterOnlyOnLoopback(t *testing.T) {
	type env = map[string]string
	for name, c := range map[string]checkCase{
		"loopback":           {env: env{composeBind: "127.0.0.1"}, says: []string{"auth false " + composeBind}},
		"loopback over IPv6": {env: env{composeBind: "[::1]"}, says: []string{"auth false " + composeBind}},
		"accounts in a file": {env: env{composeBind: "127.0.0.1"}, file: "auth: true", says: []string{"auth true rc.yaml"}},
		"accounts of Nacos":  {env: env{composeBind: "127.0.0.1", "NACOS_AUTH_ENABLE": "true"}, says: []string{"auth true NACOS_AUTH_ENABLE"}},
		"all addresses":      {env: env{composeBind: "0.0.0.0"}, code: 2, says: []string{"ROLLCALL_BIND", "ROLLCALL_AUTH=true", ".env"}},
		"one address":        {env: env{composeBind: "192.0.2.1"}, code: 2, says: []string{"192.0.2.1"}},
		"open on purpose":    {env: env{composeBind: "0.0.0.0", "ROLLCALL_AUTH": "false"}, says: []string{"auth false ROLLCALL_AUTH"}},
		"closed":             {env: env{composeBind: "0.0.0.0", "ROLLCALL_AUTH": "true"}, says: []string{"auth true ROLLCALL_AUTH"}},
	} {
		t.Run(name, func(t *testing.T) { c.run(t) })
	}
}

func TestCheck_ANameThatYAMLReadsAsANumberNeedsQuotes(t *testing.T) {
	for _, key := range []string{"data-dir", "node-id"} {
		for _, name := range []string{"2026.10", "1.5", "010", "0x10", "0o17", "0b11", "1e3", "1_000", "+5", "-0", ".5", "5.", ".inf", "True"} {
			checkCase{file: key + ": " + name, code: 2, says: []string{"line 1: " + key, name, "in quotes"}}.run(t)
		}
		for _, name := range []string{"0", "2026", "10.0.0.1", "2026-10-01", "1a", "e3", `"2026.10"`, "'010'"} {
			checkCase{file: key + ": " + name, says: []string{key + " " + strings.Trim(name, `"'`) + " "}}.run(t)
		}
		checkCase{file: key + ": 010", args: []string{"--" + key, "010"}, says: []string{key + " 010 flag"}}.run(t)
	}
	checkCase{file: "data-dir: [a]", code: 2, says: []string{"not a list"}}.run(t)
	checkCase{file: `{"data-dir": 2026.10}`, code: 2, says: []string{"in quotes"}}.run(t)
}

func TestCheck_NoNodeStartsEmptyBesideItsData(t *testing.T) {
	type m = map[string]string
	const afterEmpty = "---\n#\n---\ndata-dir: d"
	for name, c := range map[string]checkCase{
		"tilde":             {file: "data-dir: ~/rc", nodes: m{"~/rc": "n"}, says: []string{"data-dir ~/rc ", "exactly this name"}},
		"variable":          {file: "data-dir: ${NO_SUCH_VARIABLE}/rc", nodes: m{"${NO_SUCH_VARIABLE}/rc": "n"}, says: []string{"data-dir ${NO_SUCH_VARIABLE}/rc "}},
		"line end":          {env: m{"ROLLCALL_DATA_DIR": "data\r"}, nodes: m{"data\r": "n"}, says: []string{`"data\r" exists`}},
		"node in the home":  {file: "data-dir: ~/rc", nodes: m{"~/rc/other": "a", "home/rc": "b"}, code: 2, says: []string{`the node is in "home/rc"`}},
		"empty document":    {file: afterEmpty, nodes: m{"rollcall-data": "n"}, code: 2, says: []string{"line 4", "the node is in the default"}},
		"after a directive": {file: "%YAML 1.2\n" + afterEmpty, nodes: m{"rollcall-data": "n"}, code: 2, says: []string{"the node is in the default"}},
		"quoted too late":   {file: "data-dir: '2026.10'", nodes: m{"2026.1": "n"}, code: 2, says: []string{"write ./2026.1, or ./2026.10 for a new node"}},
		"tagged":            {file: "data-dir: !!str 010", nodes: m{"8": "n"}, code: 2, says: []string{`there is one in "8"`}},
		"meant as written":  {file: "data-dir: ./2026.10", nodes: m{"2026.1": "n"}, says: []string{"data-dir ./2026.10 "}},
		"moved":             {file: afterEmpty, nodes: m{"d": "n"}, says: []string{"data-dir d "}},
		"overruled":         {file: afterEmpty, args: []string{"--data-dir", "e"}, nodes: m{"rollcall-data": "n"}, says: []string{"data-dir e "}},
		"a second node":     {file: "---\ndata-dir: d", nodes: m{"rollcall-data": "n"}, says: []string{"data-dir d "}},
		"the id of another": {file: "node-id: '010'\ndata-dir: d", nodes: m{"d": "8"}, code: 1, says: []string{"belongs to node 8"}},
	} {
		t.Run(name, func(t *testing.T) { c.run(t) })
	}
}

func TestCheck_NeedsNoPortAndMakesNoFile(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	checkCase{file: fmt.Sprintf("http-addr: %s\ngrpc-addr: off\nbackup-dir: b", taken.Addr()), says: []string{"valid"}}.run(t)
	if entries, err := os.ReadDir("."); len(entries) != 2 {
		t.Errorf("%v, %v", entries, err)
	}
}

func TestCheck_TellsAnAbsentAuthFromFalse(t *testing.T) {
	for file, row := range map[string]string{"": "auth - default", "auth: true": "auth true rc.yaml", "auth: false": "auth false rc.yaml"} {
		if text := (checkCase{file: file}).run(t); !strings.Contains(text, row) {
			t.Errorf("%q:\n%s", file, text)
		}
	}
}

func TestConsoleURL_CanBeOpened(t *testing.T) {
	for addr, want := range map[string]string{":0": "localhost", "0.0.0.0:0": "localhost", "[::1]:0": "[::1]", "n1:0": "n1"} {
		if got := consoleURL(server.Options{HTTPAddr: addr}, "[::]:81"); got != "http://"+want+":81/ui/" {
			t.Errorf("%s: %s", addr, got)
		}
	}
}

func TestShownValue_HidesSecrets(t *testing.T) {
	for _, c := range [][3]string{
		{"url", "https://ann:p@ss@host/b?sig=x", "https://(hidden)@host/b?(hidden)"},
		{"access-key", "x", "(hidden)"},
		{"tls-key-file", "key.pem", "key.pem"},
	} {
		var flags pflag.FlagSet
		flags.String(c[0], c[1], "")
		if got := shownValue(flags.Lookup(c[0])); got != c[2] {
			t.Errorf("%s: %s", c[0], got)
		}
	}
}
