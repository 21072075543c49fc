package configs

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// shell runs `rollcall configs` against three nodes. Each script has a namespace of its own.
type shell struct {
	*clitest.Shell
	nodes     []*cluster.Member
	namespace string
}

func TestCommands(t *testing.T) {
	commands := func() []*cobra.Command { return []*cobra.Command{Command()} }
	memnet.Test(t, func(t *testing.T) {
		plain, c := clitest.Live(t, commands, nil)
		for i, script := range []func(shell){
			goingBack, promoting, reaching, namingNamespaces, cloning, checking,
			lookingBack, trimming,
			searching, findingListeners, publishing, refusing, arriving, watching, applying, movingZips, followingLinks,
			applyingAnExport, importingOddZips, importingDumps, maskingSecrets} {
			s := shell{plain, c.Members(), fmt.Sprint("ns", i)}
			s.T.Setenv(cli.EnvNamespace, s.namespace)
			script(s)
		}
	})
}

// write makes files below $DIR: names, each followed by its content.
func (s shell) write(files ...string) {
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(s.Dir, files[i])
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			s.T.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(files[i+1]), 0o755); err != nil {
			s.T.Fatal(err)
		}
	}
}

// set publishes a content and returns its revision.
func (s shell) set(args, content string) uint64 {
	s.T.Helper()
	s.Stdin = content
	var result apiv1.ConfigResult
	if err := json.Unmarshal([]byte(s.Must("configs set -f - -o json "+args)), &result); err != nil {
		s.T.Fatal(err)
	}
	return result.Revisions[0]
}

// serves checks what an SDK reads at the last node; "" is absent.
func (s shell) serves(group, dataID, want string) {
	s.T.Helper()
	a, err := s.nodes[len(s.nodes)-1].Call("GET", "/nacos/v1/cs/configs?consistency=linearizable&tenant="+s.namespace+"&group="+group+"&dataId="+dataID, "")
	if err != nil || want == "" && a.Status != http.StatusNotFound || want != "" && a.Body != want {
		s.T.Errorf("%s/%s: %d %.100q %v, want %.100q", group, dataID, a.Status, a.Body, err, want)
	}
}

// prints runs a line that must exit with code and print all parts, on either stream.
func (s shell) prints(line string, code int, parts ...string) clitest.Result {
	s.T.Helper()
	r := s.Exec(line)
	for _, part := range parts {
		if r.Code != code || !strings.Contains(r.Stdout+r.Stderr, part) {
			s.T.Errorf("%s: exit %d, want %d and %q in:\n%s%s", line, r.Code, code, part, r.Stdout, r.Stderr)
		}
	}
	return r
}

const group = "DEFAULT_GROUP"

func publishing(s shell) {
	const first, second = "\ufeffname: 商店\r\nmark: \"\u202e\"", "name: shop\r\n"
	one := s.set("shop.yaml --description old", first)
	if got := s.Must("configs get shop.yaml"); got != first {
		s.T.Errorf("get printed %q", got)
	}
	two := s.set("DEFAULT_GROUP/shop.yaml --description new", second)
	if again := s.set("shop.yaml", second); again != two {
		s.T.Errorf("an equal content made revision %d after %d", again, two)
	}
	s.prints("configs --content shop", 0, "shop.yaml", "yaml", fmt.Sprint(two))
	s.prints("configs list --content 商店", 0, "No configurations found")
	s.prints("configs history shop.yaml", 0, "created", "updated")
	s.prints("configs diff shop.yaml", cli.ExitDiffers, "-\ufeffname: 商店\r\n", "+name: shop\r\n")
	s.prints(fmt.Sprint("configs diff shop.yaml ", two), 0, "No differences")
	s.Stdin = "a: 1"
	s.Fails(fmt.Sprint("configs set shop.yaml -f - --if-revision ", one), cli.ExitFailure, "is at revision")

	s.Must("configs rollback shop.yaml")
	s.serves(group, "shop.yaml", first)
	s.prints("configs get shop.yaml -o json", 0, `"description": "old"`)
	s.Must("configs delete shop.yaml")
	s.serves(group, "shop.yaml", "")
	s.prints("configs --deleted", 0, "shop.yaml")
	s.Must(fmt.Sprint("configs rollback shop.yaml ", two))
	s.serves(group, "shop.yaml", second)

	s.set("shop.yaml --gray-tag blue", "name: blue")
	s.set("shop.yaml --gray east --gray-labels zone=east", "name: east")
	s.Fails("configs rollback shop.yaml", cli.ExitUsage, "--gray east")
	s.serves(group, "shop.yaml", second)
	s.Fails("configs promote shop.yaml", cli.ExitUsage, "east, tag_blue")
	s.prints("configs promote shop.yaml east --allow lost-canary", 0, "The gray content tag_blue stays")
	s.serves(group, "shop.yaml", "name: east")
	s.Must("configs rollback shop.yaml")
	s.serves(group, "shop.yaml", second)
	s.set("shop.yaml", "name: east")
	s.Must("configs delete shop.yaml --gray tag_blue")
	s.Fails("configs get shop.yaml --gray tag_blue", cli.ExitNotFound, "no gray content")
	s.serves(group, "shop.yaml", "name: east")

	s.set("other -n elsewhere", "x")
	s.prints("configs diff --to-namespace elsewhere", cli.ExitDiffers, "+++ elsewhere/DEFAULT_GROUP/other@", "-name: east", "2 configurations")
	s.Must("configs delete shop.yaml --purge --yes")
	s.Fails("configs history shop.yaml", cli.ExitNotFound, "does not exist")
}

func refusing(s shell) {
	s.write("gbk", "a=1\nb=\xd6\xd0\n", "utf16", "\xff\xfea\x00", "bare16", "a\x00=\x001\x00", "blank", " \n", "broken", "a: 1\nb: [\nc: 2\n}",
		"large", strings.Repeat("x", config.MaxContent+1), "fine", "a: 1")
	s.set("kept", "kept")
	for args, text := range map[string]string{
		"set kept -f $DIR/gbk":                      "gbk is not UTF-8 at line 2",
		"set kept -f $DIR/utf16":                    "utf16 is UTF-16",
		"set kept -f $DIR/bare16":                   "bare16 is UTF-16",
		"set kept -f $DIR/blank":                    "blank is blank",
		"set kept -f $DIR/large":                    "limit of 2.0 MiB",
		"set kept -f $DIR/broken --type yml":        "not valid YAML at line 4, column 1",
		"set kept -f $DIR/fine --type ini":          "--type",
		"set kept -f $DIR/fine --gray-ips=":         "gray rule",
		"set kept -f $DIR/fine --gray-tag=":         "gray rule",
		"set kept -f $DIR/fine --gray beta":         "go together",
		"set kept -f $DIR/fine --gray-ips 10.0.0/8": "IP addresses",
		"set kept":                           "needs -f",
		"set ./kept -f $DIR/fine":            "not a path",
		"set cipher-db -f $DIR/fine --force": "plug-in",
		"delete kept --gray x --purge":       "do not go together",
		"rollback kept latest":               "must be a number",
	} {
		s.Fails("configs "+args, cli.ExitUsage, text)
	}
	s.Fails("configs delete kept --gray=", cli.ExitNotFound, "no gray content")
	s.serves(group, "kept", "kept")
	s.Must("configs set kept -f $DIR/broken --type yaml --force")
	s.serves(group, "kept", "a: 1\nb: [\nc: 2\n}")
}

// It runs in real time, since the editor is a process.
func TestEdit_PublishesTheDraftOrKeepsIt(t *testing.T) {
	c := cluster.StartCalm(t, 1, nil)
	c.Until("configurations", func() bool { return c.Leader().Node.State().Configs() != nil })
	s := shell{clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} }), c.Members(), "ns"}
	t.Setenv(cli.EnvName("addr"), c.Leader().HTTP)
	t.Setenv(cli.EnvNamespace, s.namespace)
	s.T.Setenv("TMPDIR", s.Dir)
	s.T.Setenv("VISUAL", "")
	editor := func(script string) {
		s.write("editor", "#!/bin/sh\n"+script)
		s.T.Setenv("EDITOR", filepath.Join(s.Dir, "editor")+" --wait")
	}
	keeps := func(r clitest.Result, want string) {
		s.T.Helper()
		path := regexp.MustCompile(`Your text is in (.*)`).FindStringSubmatch(r.Stderr + "Your text is in no file")[1]
		if text, err := os.ReadFile(path); string(text) != want || os.Remove(path) != nil {
			s.T.Errorf("the draft holds %q (%v), want %q", text, err, want)
		}
	}
	s.set("a.json", "[1]")
	editor(`echo '[2]' >"$2"`)
	s.prints("configs edit a.json", 0, "-[1]", "+[2]")
	s.prints("configs edit a.json", 0, "(no change)")
	editor(`echo '[3' >"$2"`)
	keeps(s.prints("configs edit a.json", cli.ExitUsage, "not valid JSON"), "[3\n")

	editor(`echo '[4]' >"$2"; touch "$TMPDIR/open"; until [ -e "$TMPDIR/saved" ]; do sleep 0.02; done`)
	job := s.Start("configs edit a.json")
	wait.Until(s.T, "the editor", func() bool { _, err := os.Stat(filepath.Join(s.Dir, "open")); return err == nil })
	s.set("a.json", "[5]")
	s.write("saved", "")
	keeps(job.Wait(), "[4]\n")
	s.serves(group, "a.json", "[5]")

	s.set("a.json --gray-tag blue", "[6]")
	editor(`echo '[7]' >"$2"; touch "$TMPDIR/gray-open"; until [ -e "$TMPDIR/gray-saved" ]; do sleep 0.02; done`)
	job = s.Start("configs edit a.json tag_blue")
	wait.Until(s.T, "the editor", func() bool { _, err := os.Stat(filepath.Join(s.Dir, "gray-open")); return err == nil })
	s.set("a.json", "[5, 8]")
	s.write("gray-saved", "")
	keeps(job.Wait(), "[7]\n")
	s.prints("configs get a.json --gray tag_blue", 0, "[6]")
	if left, _ := filepath.Glob(filepath.Join(s.Dir, "rollcall-*")); len(left) > 0 {
		s.T.Errorf("drafts are left: %q", left)
	}
}

// application long-polls one node as an SDK of Nacos 1 does. Between a notification and its read it
// takes a millisecond, or as long as it is stalled.
type application struct {
	stalled atomic.Bool
	mu      sync.Mutex
	text    string
}

func (a *application) holds() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.text
}

func (a *application) run(ctx context.Context, base, namespace string) {
	call := func(method, target, body string) string {
		req, _ := http.NewRequestWithContext(ctx, method, base+"/nacos/v1/cs/configs"+target, strings.NewReader(body))
		req.Header = http.Header{"Long-Pulling-Timeout": {"30000"}, "Content-Type": {"application/x-www-form-urlencoded"}}
		resp, err := memnet.Client().Do(req)
		if err != nil {
			return ""
		}
		defer resp.Body.Close()
		text, _ := io.ReadAll(resp.Body)
		return string(text)
	}
	for ctx.Err() == nil {
		for time.Sleep(time.Millisecond); a.stalled.Load() && ctx.Err() == nil; {
			time.Sleep(time.Millisecond)
		}
		text := call("GET", "?dataId=app&group="+group+"&tenant="+namespace, "")
		a.mu.Lock()
		a.text = text
		a.mu.Unlock()
		call("POST", "/listener", "Listening-Configs="+url.QueryEscape("app\x02"+group+"\x02"+config.MD5(text)+"\x02"+namespace+"\x01"))
	}
}

func arriving(s shell) {
	ctx, stop := context.WithCancel(s.T.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	s.Stdin = "one"
	s.prints("configs set app -f - --wait", 0, "No client listens")
	var quick, slow application
	running.Go(func() { quick.run(ctx, s.nodes[1].HTTP, s.namespace) })
	running.Go(func() { slow.run(ctx, s.nodes[2].HTTP, s.namespace) })
	s.Until("configs listeners app", clitest.Prints("2 of 2 listeners"))

	two := s.set("app --wait", "two")
	if quick.holds() != "two" || slow.holds() != "two" {
		s.T.Errorf("--wait returned while the clients held %q and %q", quick.holds(), slow.holds())
	}
	s.set("app -n staged", "imported")
	s.Must("configs export $DIR/staged.zip -n staged")
	const importing = "configs import $DIR/staged.zip --overwrite --yes "
	slow.stalled.Store(true)
	s.prints(importing+"--wait-timeout 300ms", cli.ExitDiffers, "1 updated", fmt.Sprintf("127.0.0.1 on n3 has %d of app", two))
	s.write("retried/app", "imported")
	s.prints("configs apply $DIR/retried --wait-timeout 300ms", cli.ExitDiffers, "No changes", "127.0.0.1 on n3")
	slow.stalled.Store(false)
	s.prints(importing+"--wait", 0, "1 unchanged", "2 of 2")
	if slow.holds() != "imported" {
		s.T.Errorf("import --wait returned while a client held %q", slow.holds())
	}
	two = s.set("app --wait", "two")
	slow.stalled.Store(true)
	s.Stdin = "three"
	s.prints("configs set app -f - --gray-ips 127.0.0.1 --wait-timeout 300ms", cli.ExitDiffers, "Published", fmt.Sprintf("127.0.0.1 on n3 has %d of app", two))
	slow.stalled.Store(false)
	s.prints("configs listeners app --wait", 0, "beta: address in 127.0.0.1", "2 of 2")
	s.prints("configs delete app", cli.ExitFailure, "in use by 2 listeners", "127.0.0.1 on n2", "not confirmed")
	s.serves(group, "app", "three")
}

func watching(s shell) {
	job := s.Start("configs watch w")
	job.Await("does not exist")
	s.set("w", "one")
	s.set("w", "two")
	s.Must("configs delete w")
	job.Await("deleted")
	if r := job.Interrupt(); r.Code != 0 || !regexp.MustCompile(`^---.* created .*\none\n---.* updated .*\ntwo\n---.* deleted .*\n$`).MatchString(r.Stdout) {
		s.T.Errorf("watch: %+v", r)
	}
}

func applying(s shell) {
	s.set("G/old", "old")
	s.set("mapping/of-dubbo", "not ours")
	s.set("G/rules --type json --description kept", "[]")
	s.write("git/shop.yaml", "a: 1\r\n", "git/G/rules", "[", "git/G/bad.xml", "<a>", "git/README.md", "x", "git/.git/config", "x", "git/G/.DS_Store", "\xff")
	s.prints("configs apply $DIR/git --yes", cli.ExitUsage, "G/rules: not valid JSON", "bad.xml: not valid XML", "--force")
	s.write("git/G/rules", "[1]", "git/G/bad.xml", "<a/>")
	s.prints("configs apply $DIR/git --prune --dry-run --diff", 0, "delete  G/old", "+[1]", "4 changes planned")
	s.Fails("configs apply $DIR/git", cli.ExitFailure, "not confirmed")
	s.serves(group, "shop.yaml", "")

	s.prints("configs apply $DIR/git --yes", 0, "Applied 3 changes")
	s.serves(group, "shop.yaml", "a: 1\r\n")
	s.prints("configs get G/rules -o json", 0, `"type": "json"`, `"description": "kept"`)
	s.prints("configs diff -f $DIR/git", cli.ExitDiffers, "-old")
	s.prints("configs apply $DIR/git --prune --yes", 0, "Applied 1 change.")
	s.serves("G", "old", "")
	s.serves("mapping", "of-dubbo", "not ours")
	if a, err := s.nodes[0].Call("POST", "/nacos/v1/cs/configs?group=G&dataId=cipher-db&content=sealed&tenant="+s.namespace, ""); err != nil || a.Body != "true" {
		s.T.Fatal(a, err)
	}
	s.serves("G", "cipher-db", "sealed")
	s.prints("configs apply $DIR/git --prune --yes", 0, "No changes", "left alone: mapping.", "Encrypted configurations are left alone: G/cipher-db.")
	s.serves("G", "cipher-db", "sealed")

	s.write("secret", "outside", "nested/G/H/a", "x", "twice/a", "x", "twice/DEFAULT_GROUP/a", "y", "names/a b", "x", "empty/.keep", "", "linked/a", "x")
	if err := os.Symlink("../secret", filepath.Join(s.Dir, "linked", "b")); err != nil {
		s.T.Fatal(err)
	}
	for dir, text := range map[string]string{"nested": "G/H: only files", "twice": "the same configuration", "names": "a b", "empty": "holds no configuration",
		"linked": "linked/b: path escapes", "missing": "no such file"} {
		s.Fails("configs apply --prune --yes $DIR/"+dir, cli.ExitUsage, text)
	}
}

func movingZips(s shell) {
	s.Fails("configs export $DIR/a.zip", cli.ExitNotFound, "nothing to export")
	s.set("G/a --type yaml -n source", "a: 1\r\n")
	s.set("G/b -n source", "theirs")
	s.set("G/b", "ours")
	s.prints("configs export $DIR/a.zip -n source", 0, "Exported 2 configurations")
	s.Fails("configs export $DIR/a.zip", cli.ExitFailure, "not confirmed")
	s.prints("configs import $DIR/a.zip --overwrite --dry-run", 0, "update  G/b", "Planned: 1 created, 1 updated")
	s.prints("configs import $DIR/a.zip --yes", cli.ExitDiffers, "G/b: it exists", "1 created, 0 updated, 0 unchanged, 1 skipped")
	s.serves("G", "a", "a: 1\r\n")
	s.serves("G", "b", "ours")
	s.Must("configs export $DIR/b.zip")
	s.set("G/a -n differing", "x: 1")
	s.set("G/b -n differing", "x")
	if r := s.prints("configs import $DIR/b.zip -n differing --wait", cli.ExitDiffers, "2 skipped"); strings.Contains(r.Stderr, "listens") {
		s.T.Errorf("a wait for nothing says %q", r.Stderr)
	}
	s.Stdin = s.Must("configs export - -n source")
	s.prints("configs import - --overwrite --yes", 0, "1 updated, 1 unchanged")
	s.prints("configs diff --to-namespace source", 0, "No differences")
}

func TestForTerminal_KeepsLinesAndTabsOnly(t *testing.T) {
	if got, want := forTerminal("a\tb\r\n\x1b[2J\rc\u202e"), "a\tb\n\\x1b[2J\\rc\\u202e\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
