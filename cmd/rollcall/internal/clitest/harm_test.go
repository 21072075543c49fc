package clitest_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/certs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/logstore"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/members"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/webhooks"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// allCommands lacks only those of package main.
func allCommands() []*cobra.Command {
	return slices.Concat(commands(), members.Commands(), migrate.Commands(), []*cobra.Command{logstore.Command(), certs.Command(), webhooks.Command()})
}

// TestHarm runs each command as a script does, with --yes and no other consent. No running client may lose an instance, a
// list or a configuration beyond what the command names, and exit code 0 must mean that the cluster has changed.
func TestHarm(t *testing.T) {
	for _, c := range harmCases {
		t.Run(strings.TrimSpace(c.line+" "+c.variant), func(t *testing.T) {
			t.Chdir(t.TempDir())
			memnet.Test(t, c.play)
		})
	}
}

func (c harmCase) play(t *testing.T) {
	s := openSite(t, cmp.Or(c.nodes, 1), c.tweak)
	user, password := "shop", shopPassword
	if c.login != nil {
		user, password = c.login(s)
	}
	if c.early != nil {
		c.early(s)
	}
	s.startApplications(user, password)
	if c.before != nil {
		c.before(s)
	}
	line := c.line
	if strings.Contains(line, "$DRAFT") {
		line = strings.ReplaceAll(line, "$DRAFT", draftID(s.Shell))
	}
	question := ""
	if c.revokes != "" {
		question = c.checkAsks(s, line)
	}
	if strings.Contains(s.Exec(line+" --help").Stdout, "-y, --yes") {
		line += " --yes"
	}
	before := s.shown()
	s.Stdin = cmp.Or(c.stdin, "y\n")
	r := s.Exec(line)
	said, acted := s.BeforeActing()
	wantsChange := !c.sendsNothing && c.stop == ""
	if r.Code != c.code || acted != wantsChange {
		t.Fatalf("it has sent a change: %t, and ended with %+v", acted, r)
	}
	if c.stop != "" && !strings.Contains(r.Stderr, "--allow "+c.stop) {
		t.Errorf("it does not name the stop %s: %+v", c.stop, r)
	}
	if r.Code == cli.ExitOK && wantsChange && !c.showsNothing && s.shown() == before {
		t.Errorf("it has succeeded, but nothing has changed: %+v", r)
	}
	c.checkLosses(t, s.losses(), question+said)
}

// checkAsks runs a command without --yes, and without an answer. It returns the question.
func (c harmCase) checkAsks(s *site, line string) string {
	s.Stdin = c.stdin
	r := s.Exec(line)
	if _, acted := s.BeforeActing(); acted || r.Code == cli.ExitOK {
		s.T.Fatalf("it goes on without a confirmation: %+v", r)
	}
	return r.Stderr
}

func (c harmCase) checkLosses(t *testing.T, losses map[string][]string, said string) {
	for _, asked := range c.removes {
		if losses[asked] == nil {
			t.Errorf("no client has lost %s, so the case does not do what it says", asked)
		}
		delete(losses, asked)
	}
	for what := range losses {
		if c.covers != nil && !slices.Contains(c.covers, what) {
			t.Errorf("%v have lost %s, which the question %q does not cover", losses[what], what, c.revokes)
		}
	}
	switch {
	case len(losses) > 0 && (c.revokes == "" || !strings.Contains(said, c.revokes)):
		t.Errorf("clients have lost %v\nbefore it acted, the command said: %s", losses, said)
	case len(losses) == 0 && c.revokes != "":
		t.Errorf("no client has lost anything, so the case does not test the question %q", c.revokes)
	case len(losses) == 0 && c.stop == "" && strings.Contains(said, losesAccess):
		t.Errorf("it warns although nothing is lost: %s", said)
	}
}

// shown is what the reading commands say of the cluster, without the values that change by themselves.
func (s *site) shown() string {
	var all strings.Builder
	for _, line := range []string{
		"export", "accounts -o json", "instances -A -o name", "overrides -A -o json", "configs changes -A -o json", "configs drafts -A -o name",
		"tokens -o name", "switches -o json", "quotas configs -o json",
	} {
		all.WriteString(s.Must(line))
	}
	accounts := s.cluster.Leader().Node.State().Accounts()
	shop, _ := accounts.User("shop")
	for _, in := range s.cluster.Leader().Node.State().Service(registry.NewServiceKey("prod", "", "orders")).Instances() {
		fmt.Fprint(&all, in.Weight, in.Enabled)
	}
	fmt.Fprint(&all, shop.Hash, accounts.Key, s.cluster.Leader().Node.Raft().Members())
	return all.String()
}

// commandNames walks the tree of commands. It takes those of package main from the list that a test there holds equal to its tree.
func commandNames(t *testing.T) map[string]bool {
	names := map[string]bool{}
	root := cli.NewRoot(allCommands()...)
	var walk func(parent *cobra.Command)
	walk = func(parent *cobra.Command) {
		for _, cmd := range parent.Commands() {
			names[nameOf(cmd)] = true
			walk(cmd)
		}
	}
	walk(root)
	listed, err := os.ReadFile("../../testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(listed)) {
		top := strings.Fields(line)[0]
		if !isKnownTo(root, top) {
			names[top] = true
		}
	}
	return names
}

func isKnownTo(root *cobra.Command, name string) bool {
	return slices.ContainsFunc(root.Commands(), func(cmd *cobra.Command) bool { return cmd.Name() == name || cmd.HasAlias(name) })
}

func nameOf(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "rollcall ") }

func TestHarm_CoversEveryCommand(t *testing.T) {
	played := map[string]bool{}
	for _, c := range harmCases {
		cmd, _, err := cli.NewRoot(allCommands()...).Find(strings.Fields(c.line))
		if err != nil {
			t.Fatalf("%s: %v", c.line, err)
		}
		played[nameOf(cmd)] = true
	}
	classified := slices.Concat(readsOnly, slices.Collect(maps.Keys(localOnly)), slices.Collect(maps.Keys(needsRealTime)), slices.Collect(maps.Keys(played)))
	unclassified := commandNames(t)
	for _, name := range classified {
		if !unclassified[name] {
			t.Errorf("%q is no command, or is classified twice", name)
		}
		delete(unclassified, name)
	}
	for name := range unclassified {
		t.Errorf("%q needs a line in harmCases if it changes a cluster, and otherwise one in readsOnly or localOnly", name)
	}
	t.Logf("%d cases run %d commands", len(harmCases), len(played))
}
