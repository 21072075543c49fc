package configs

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// The accounts of a team. Without one of these flags a command runs as ops, who has rw.
const asAnn, asBob = " --user ann", " --user bob"

const firstText = "pool: 10\npassword: old-secret\n"

// withTeam plays in the namespace prod, which has a.yaml. ann may draft, and bob may also approve.
func withTeam(t *testing.T, play func(shell)) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, func(o *server.Options) {
			o.Auth = true
			o.Stdout = io.Discard
		})
		time.Sleep(time.Second)
		hash, err := bcrypt.GenerateFromPassword([]byte("password"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		for user, action := range map[string]string{"ann": "rd", "bob": "rda", "ops": "rw"} {
			for _, one := range []command.Command{
				command.UserCreate{User: account.User{Name: user, Hash: string(hash)}},
				command.RoleAdd{Binding: account.RoleBinding{Role: user, User: user}},
				command.PermissionAdd{Permission: account.Permission{Role: user, Resource: "prod:*:config/*", Action: action}},
				command.PermissionAdd{Permission: account.Permission{Role: user, Resource: "dev:*:config/*", Action: "rw"}},
			} {
				if _, err := c.Leader().Node.Raft().Propose(t.Context(), one); err != nil {
					t.Fatal(err)
				}
			}
		}
		s := shell{clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} }), c.Members(), "prod"}
		t.Setenv(cli.EnvName("addr"), c.Leader().HTTP)
		t.Setenv(cli.EnvName("user"), "ops")
		t.Setenv(cli.EnvPassword, "password")
		s.set("a.yaml -n prod", firstText)
		s.write("next", "pool: 20\npassword: new-secret\n")
		play(s)
	})
}

// draft runs a line with --draft, and returns the id.
func (s shell) draft(line string) string {
	s.T.Helper()
	r := s.prints(line+" --draft -o json", 0, `"published": false`, "NOTHING is published yet")
	var result apiv1.ConfigDraftResult
	if err := json.Unmarshal([]byte(r.Stdout), &result); err != nil || result.Draft == nil {
		s.T.Fatalf("%s: %v: %+v", line, err, r)
	}
	return fmt.Sprint(result.Draft.ID)
}

func (s shell) lacks(r clitest.Result, parts ...string) {
	s.T.Helper()
	for _, part := range parts {
		if strings.Contains(r.Stdout+r.Stderr, part) {
			s.T.Errorf("%q is in %+v", part, r)
		}
	}
}

// editWith makes the editor replace the text by a file of $DIR, and leave the file opened.
func (s shell) editWith(file string) {
	s.T.Setenv("TMPDIR", s.Dir)
	s.T.Setenv("VISUAL", fmt.Sprintf("touch %s/opened; cp %[1]s/%s", s.Dir, file))
}

func TestDraft_EachChangeWaitsForItsApproval(t *testing.T) {
	withTeam(t, func(s shell) {
		s.write("folder/a.yaml", "pool: 30\n", "folder/b.yaml", "b: 1\n", "edited", "pool: 40\n")
		s.editWith("edited")
		s.set("a.yaml -n dev", "pool: 50\n")
		for _, c := range []struct{ line, shown, read, want string }{
			{"set a.yaml -f $DIR/next --description larger", `description: "" becomes "larger"`, "a.yaml", "pool: 20"},
			{"rollback a.yaml", "-pool: 20", "a.yaml", "pool: 10"},
			{"apply $DIR/folder", "creates a new configuration", "b.yaml", "b: 1"},
			{"edit a.yaml", "+pool: 40", "a.yaml", "pool: 40"},
			{"set a.yaml -f $DIR/next --gray-tag blue", "only for clients with tag blue", "a.yaml --gray tag_blue", "pool: 20"},
			{"promote a.yaml --allow lost-canary", "no listener has the gray content", "a.yaml", "pool: 20"},
			{"clone a.yaml -n dev --to-namespace prod --overwrite", "+pool: 50", "a.yaml", "pool: 50"},
			{"set a.yaml -f $DIR/next --gray-ips 127.0.0.9", "address in 127.0.0.9", "a.yaml --gray beta", "pool: 20"},
			{"delete a.yaml", "also ends the gray content beta", "a.yaml", ""},
		} {
			line := "configs " + c.line + asAnn
			if !strings.Contains(line, " -n ") {
				line += " -n prod"
			}
			before := s.Must("configs changes -n prod -o json")
			_ = os.Remove(filepath.Join(s.Dir, "opened"))
			s.lacks(s.prints(line, cli.ExitDenied, "add --draft"), "[y/N]")
			if _, err := os.Stat(filepath.Join(s.Dir, "opened")); err == nil {
				t.Error("the editor opened for a caller who may not publish")
			}
			s.Fails(line+" --draft --wait-timeout 1s", cli.ExitUsage, "--wait")
			id := s.draft(line)
			s.lacks(s.prints(line+" --draft", 0, "Draft "+id+" already waits", "rollcall configs approve "+id), "Published", "Deleted", "Applied", "Cloned")
			s.prints("configs approve "+id+" --yes"+asAnn, cli.ExitDenied, "rda")
			approve := "configs approve " + id + asBob
			if _, allowed, found := strings.Cut(c.line, " --allow "); found {
				s.prints(approve+" --yes", cli.ExitDiffers, "--allow "+allowed)
				approve += " --allow " + allowed
			}
			s.prints(approve, cli.ExitFailure, c.shown, "not confirmed")
			if s.Must("configs changes -n prod -o json") != before {
				t.Fatalf("%s took effect without an approval", line)
			}
			s.Stdin = "y\n"
			s.lacks(s.prints(approve, 0, "Published draft "+id+" by ann"), "-secret\n")
			if got := s.Exec("configs get -n prod " + c.read).Stdout; !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("after %s, %s has %q", line, c.read, got)
			}
			s.lacks(s.prints("configs approve "+id+" --yes"+asBob, cli.ExitNotFound, "was approved by bob"), "othing was")
			s.prints("configs changes -A", 0, "draft "+id+" by ann")
		}
	})
}

func TestDraft_IsShownAndRefusedOnceStale(t *testing.T) {
	withTeam(t, func(s shell) {
		id := s.draft("configs set a.yaml -f $DIR/next -n prod --reason larger" + asBob)
		s.prints("configs drafts"+asAnn, 0, "prod", "bob", "ready", "set a.yaml", "larger")
		s.prints("configs drafts -n dev", 0, "No drafts", "Not listed: 1 draft")
		s.lacks(s.prints("configs drafts #"+id+asAnn, 0, "+pool: 20", "+password: ", "syntax check: no warnings", "no client listens"), "new-secret", "old-secret")
		s.prints("configs drafts --show-secrets "+id, 0, "+password: new-secret")
		s.prints("configs approve --yes "+id+asBob, cli.ExitDenied, "your own")
		for _, verb := range []string{"approve --yes ", "discard "} {
			s.prints("configs "+verb+id+" -n dev", cli.ExitNotFound, "is in namespace prod, not in dev")
			s.prints("configs "+verb+id+" -g SHOP", cli.ExitNotFound, "group SHOP")
			s.prints("configs "+verb+"a.yaml", cli.ExitUsage, "Draft "+id+" by bob changes it")
			s.prints("configs "+verb+id+" 2", cli.ExitUsage, `"2"`)
			s.prints("configs "+verb+id+",2", cli.ExitUsage, "one draft")
		}

		s.set("a.yaml -n prod", "pool: 11\n")
		s.prints("configs drafts -n prod", 0, "stale")
		s.prints("configs approve --yes "+id, cli.ExitFailure, "is stale", "ops published")
		s.prints("configs get a.yaml -n prod", 0, "pool: 11")
		s.prints("configs drafts -o json "+id+asBob, 0, `password: new-secret\n`)
		s.prints("configs discard --yes "+id+asAnn, cli.ExitDenied, "rda")
		s.prints("configs discard "+id, cli.ExitFailure, "Discard draft "+id+" by bob: set a.yaml", "not confirmed")
		s.prints("configs discard --reason late "+id+asBob, 0, "Discarded draft "+id+" by bob")
		s.prints("configs discard "+id+asBob, cli.ExitNotFound, "was discarded by bob")

		s.write("broken", "a: [\n")
		s.Fails("configs set a.yaml -f $DIR/broken -n prod --draft"+asAnn, cli.ExitUsage, "--force")
		id = s.draft("configs set a.yaml -f $DIR/broken -n prod --force" + asAnn)
		s.prints("configs approve --strict --yes "+id+asBob, cli.ExitDiffers, "syntax check: see the warning", "Warning: line")
	})
}

func TestDraft_TheReviewShowsWhatClientsWouldLose(t *testing.T) {
	withTeam(t, func(s shell) {
		s.set("a.yaml -n prod --description orders", firstText)
		const beta = "configs set a.yaml -f $DIR/next -n prod --gray-ips 127.0.0.9"
		s.lacks(s.prints("configs approve --yes "+s.draft(beta+asAnn)+asBob, 0, "+pool: 20"), "description")

		s.set("a.yaml -n prod", "pool: 10\npassword: replaced\n")
		wider := s.draft(beta + ",127.0.0.10 --allow later-change,lost-canary" + asAnn)
		s.prints("configs approve --yes "+wider+asBob, cli.ExitDiffers, "-pool: 10", "+password: ", "the clients that join beta lose")
		s.prints(beta+",127.0.0.10", cli.ExitDiffers, "the clients that join beta lose")

		s.write("hiding", "debug: true\x1b[2K\r\npool: 10\n")
		s.lacks(s.prints("configs drafts "+s.draft("configs set a.yaml -f $DIR/hiding -n prod --force"+asAnn), 0, "+debug: true"), "\x1b")
	})
}

func TestDraft_IsNotMadeOfNothingOrOfTooMuch(t *testing.T) {
	withTeam(t, func(s shell) {
		s.write("same/a.yaml", firstText)
		s.editWith("same/a.yaml")
		for _, line := range []string{"set a.yaml -f $DIR/same/a.yaml", "apply $DIR/same", "edit a.yaml"} {
			s.prints("configs "+line+" -n prod --draft"+asAnn, 0, "No draft was made")
		}
		s.set("a.yaml -n dev", "pool: 50\n")
		s.prints("configs clone -n dev --to-namespace prod --draft"+asAnn, cli.ExitDiffers, "No draft was made", "--overwrite")
		s.prints("configs clone -n dev --to-namespace prod --overwrite --draft --dry-run"+asAnn, 0, "Planned")
		s.prints("configs set a.yaml -f $DIR/next -n prod --draft --dry-run"+asAnn, 0, "Nothing was changed")
		s.Fails("configs delete a.yaml -n prod --draft --purge", cli.ExitUsage, "--purge")
		s.Must("configs export $DIR/dev.zip -n dev")
		s.Fails("configs import $DIR/dev.zip -n prod --overwrite"+asAnn, cli.ExitDenied, "configs apply --draft")

		for i := range 7 {
			s.write(fmt.Sprint("large/", i), strings.Repeat("x", 900<<10))
			if i == 1 || i == 6 { // too large for a draft, and for one log entry
				s.Fails("configs apply $DIR/large -n prod --draft"+asAnn, cli.ExitUsage, "1 MiB")
			}
		}
		s.editWith("large/0")
		s.set("b -n prod", "b")
		s.write("large/0", strings.Repeat("x", 1<<20))
		r := s.prints("configs edit b -n prod --draft"+asAnn, cli.ExitUsage, "1 MiB", "Your text is in ")
		if text, err := os.ReadFile(regexp.MustCompile(`Your text is in (.*)`).FindStringSubmatch(r.Stderr)[1]); len(text) != 1<<20 {
			t.Errorf("the typed text has %d bytes: %v", len(text), err)
		}
		s.prints("configs drafts", 0, "No drafts")
		s.draft("configs set b -f $DIR/large/1 -n prod" + asAnn)
	})
}

func TestDraft_AReviewedPipelineStopsAtACanaryThatHasGoneSince(t *testing.T) {
	const approve = "configs approve --strict --yes --wait "
	drafted := func(r *replicas, step string) string { return r.draft(strings.TrimSuffix(step, " --wait")) }
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		before := 0
		for i, step := range []string{firstStep, secondStep, lastStep} {
			id := drafted(r, step)
			r.holders("v: 2", before)
			before = []int{1, 3, 10}[i]
			r.prints(approve+id, 0, fmt.Sprintf("reaches %d of 10 listeners", before), "10 of 10 listeners up to date")
			r.holders("v: 2", before)
		}
	})
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		canary := r.firstCanary()
		ids := []string{drafted(r, secondStep), drafted(r, lastStep)}
		r.running[canary].Close()
		time.Sleep(time.Second)
		for _, id := range ids {
			r.prints(approve+id, cli.ExitDiffers, canary+" does not listen any more", "nothing was changed")
		}
		r.holders("v: 2", 1)
	})
}

func TestDrafts_PrintTheTextForAnEditor(t *testing.T) {
	withTeam(t, func(s shell) {
		id := s.draft("configs set a.yaml -f $DIR/next -n prod" + asAnn)
		s.set("a.yaml -n prod", "pool: 30\n")
		s.prints("configs drafts "+id+asAnn, 0, "rollcall configs drafts "+id+" a.yaml -n prod")
		s.Fails("configs approve "+id+asAnn, cli.ExitDenied, "is stale")
		if got := s.Must("configs drafts " + id + " a.yaml" + asAnn); got != "pool: 20\npassword: new-secret\n" {
			s.T.Errorf("printed %q", got)
		}
		s.Fails("configs drafts "+id+" b.yaml", cli.ExitNotFound, "a.yaml")
	})
}
