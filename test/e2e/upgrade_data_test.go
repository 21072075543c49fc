//go:build upgrade

package e2e

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const storedManifest = `apiVersion: rollcall/v1
namespaces:
- {id: NS, name: 生产 NS}
services:
- {namespace: NS, service: db, protectThreshold: 0.3, metadata: {team: shop}, clusters: [{name: DEFAULT, checker: {type: NONE}}]}
instances:
- {namespace: NS, service: db, ip: 127.0.0.1, port: 1, weight: 2, metadata: {version: "1.10"}}
- {namespace: NS, service: db, ip: 127.0.0.1, port: 2}
`

// storedData has commands that write, and commands that show the result with some text in it. NS stands for a namespace.
// A write that starts with a slash is a route of Nacos, which gets stdin as its form.
// After a release that stores a new kind of data, add a row with its feature level.
var storedData = []struct {
	level                     int
	stdin, write, read, shows string
}{
	{manifestsLevel, storedManifest, "apply -f -", "export -n NS", "1.10"},
	{manifestsLevel, "", "set db 127.0.0.1:1 -n NS --weight 5 --reason canary", "instances db -n NS", "127.0.0.1"},
	{manifestsLevel, "", "drain db 127.0.0.1:2 -n NS --for 1h --reason repair --yes", "overrides -n NS", "repair"},
	{manifestsLevel, "a-password\n", "accounts create user-NS", "accounts", "user-NS"},
	{manifestsLevel, "", "accounts bind user-NS role-NS", "accounts", "role-NS"},
	{manifestsLevel, "", "accounts grant role-NS NS:*:* rw", "accounts roles", "NS:*:*"},
	{command.LevelTokens, "", "tokens create token-NS NS r", "tokens", "token-NS"},
	{command.LevelQuotas, "", "quotas set NS --instances 5000", "quotas", "5000"},
	{command.LevelConfigs, "first", "configs set a.txt -n NS -f -", "configs history a.txt -n NS", "md5"},
	{command.LevelConfigs, "第二\r\n", "configs set a.txt -n NS -f -", "configs get a.txt -n NS", `第二\r\n`},
	{command.LevelConfigs, "canary", "configs set a.txt -n NS -f - --gray-ips 127.0.0.7", "configs get a.txt -n NS --gray beta", "canary"},
	{command.LevelMinimums, "", "services set db -n NS --min-instances 2", "export -n NS", "minInstances"},
	{command.LevelStandingDrains, "", "drain -n NS -m zone=a --reason power --yes", "export -n NS", "zone=a"},
	{command.LevelFallbacks, "", "namespaces set NS --fallback public --yes", "export -n NS", "fallbacks"},
	{command.LevelDrafts, "proposed", "configs set b.txt -n NS -f - --draft --reason review", "configs drafts -n NS", "b.txt"},
	{command.LevelKeyRotation, "", "accounts rotate-key --yes", "accounts", "admin"}, // no command shows the key, but each login needs it
	// The command line skips a publish that changes nothing. Through Nacos' route it is stored, and leaves the draft ready.
	{command.LevelRepeats, "same", "configs set c.txt -n NS -g again -f -", "configs get c.txt -n NS -g again", "same"},
	{command.LevelRepeats, "next", "configs set c.txt -n NS -g again -f - --draft", "configs drafts -n NS -g again", `"stale": false`},
	{command.LevelRepeats, "tenant=NS&group=again&dataId=c.txt&content=same&type=text", "/nacos/v1/cs/configs", "configs history c.txt -n NS -g again", `"replaces"`},
}

// The earlier version writes one namespace into a snapshot and one into the log behind it, saves a backup and is killed.
// Its own command line must then read the same from this build: on that directory, and after a restore into a new cluster.
func TestUpgrade_DataDirectoryAndBackupOpenWhole(t *testing.T) {
	if *previousLevel < manifestsLevel {
		t.Skip("this earlier version has no backups")
	}
	t.Parallel()
	c := nodes.New(t, binary, 1, "--auth")
	n, old := c.Nodes()[0], previousCommand(t)
	n.Command = old
	n.Start()
	w := asFirstAdmin(t, c, t.TempDir())
	w.awaitLevel(c, *previousLevel)
	w.store("snapshot")

	trace := n.Trace()
	restartAs(t, n, slices.Concat(old, []string{"--snapshot-entries=1", "--snapshot-interval=100ms"}))
	c.WaitReady(n)
	c.Until("a snapshot", func() bool { _, complete := trace.Snapshots(); return complete > 0 })
	restartAs(t, n, old)
	c.WaitReady(n)
	w.store("log")
	before := w.readStored("snapshot", "log")
	w.must(*previous, "", "backup save old.rcbak")
	n.Kill()

	n.Command = nil
	n.Start()
	w.awaitLevel(c, fsm.Level)
	w.checkStored("the data directory", before)

	fresh := nodes.New(t, binary, 1, "--auth")
	fresh.Nodes()[0].Start()
	owner := asFirstAdmin(t, fresh, w.dir)
	owner.awaitLevel(fresh, fsm.Level)
	owner.must(binary, "", "backup restore old.rcbak --yes")
	w.addr = owner.addr // with the password from the backup
	w.checkStored("the backup", withoutDrafts(before))
}

// withoutDrafts returns the outputs that a restore leads to, since a backup holds no drafts.
func withoutDrafts(outputs map[string]string) map[string]string {
	restored := maps.Clone(outputs)
	for line := range restored {
		if strings.HasPrefix(line, "configs drafts ") {
			restored[line] = "[]\n"
		}
	}
	return restored
}

var firstPassword = regexp.MustCompile(`shown only this once: (\S+)\n`)

func asFirstAdmin(t *testing.T, c *nodes.Cluster, dir string) workplace {
	n := c.Nodes()[0]
	c.Until("the first password", func() bool { return firstPassword.MatchString(n.Log()) })
	password := firstPassword.FindStringSubmatch(n.Log())[1]
	return workplace{t: t, dir: dir, addr: n.HTTP, password: password, env: []string{"ROLLCALL_USER=admin", "ROLLCALL_PASSWORD=" + password}}
}

// awaitLevel asks through the command line, which has an account.
func (w workplace) awaitLevel(c *nodes.Cluster, level int) {
	c.WaitReady(c.Nodes()...)
	c.Until("the binary's feature level", func() bool {
		_, out := w.run(*previous, "", "status", "-o", "json")
		var status struct{ FeatureLevel int }
		return json.Unmarshal([]byte(out), &status) == nil && status.FeatureLevel == level
	})
}

func (w workplace) store(namespace string) {
	in := strings.NewReplacer("NS", namespace).Replace
	for _, d := range storedData {
		if d.level > *previousLevel {
			continue
		}
		if strings.HasPrefix(d.write, "/") {
			w.post(d.write+"?accessToken="+w.logIn(), in(d.stdin))
		} else {
			w.must(*previous, in(d.stdin), in(d.write))
		}
	}
}

func (w workplace) logIn() (token string) {
	form := url.Values{"username": {"admin"}, "password": {w.password}}
	body := w.post("/nacos/v1/auth/login", form.Encode())
	var login struct{ AccessToken string }
	err := json.Unmarshal(body, &login)
	if err != nil {
		w.t.Fatalf("login: %v: %s", err, body)
	}
	return login.AccessToken
}

// post ends the test unless the form is accepted.
func (w workplace) post(route, form string) []byte {
	response, err := http.Post("http://"+w.addr+route, "application/x-www-form-urlencoded", strings.NewReader(form))
	if err != nil {
		w.t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		w.t.Fatalf("POST %s: %d %s %v", route, response.StatusCode, body, err)
	}
	return body
}

var shownAge = regexp.MustCompile(`"age": "[^"]*"`)

// read runs a command of the earlier version, and leaves out what changes with the clock.
func (w workplace) read(line string) string {
	return shownAge.ReplaceAllString(w.must(*previous, "", line), "")
}

// readStored returns the output of each command that reads.
func (w workplace) readStored(namespaces ...string) map[string]string {
	outputs := map[string]string{}
	for _, namespace := range namespaces {
		in := strings.NewReplacer("NS", namespace).Replace
		for _, d := range storedData {
			if d.level > *previousLevel {
				continue
			}
			line := in(d.read) + " -o json"
			outputs[line] = w.read(line)
			if !strings.Contains(outputs[line], in(d.shows)) {
				w.t.Errorf("%s lacks %s before the upgrade:\n%s", line, in(d.shows), outputs[line])
			}
		}
	}
	return outputs
}

func (w workplace) checkStored(source string, before map[string]string) {
	for line, want := range before {
		got := w.read(line)
		if got != want {
			w.t.Errorf("%s, from %s:\n%s\nbefore the upgrade:\n%s", line, source, got, want)
		}
	}
}
