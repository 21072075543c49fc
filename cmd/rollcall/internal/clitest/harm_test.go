package clitest_test

import (
	"cmp"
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
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// allCommands lacks only those of package main.
func allCommands() []*cobra.Command {
	return slices.Concat(commands(), members.Commands(), migrate.Commands(), []*cobra.Command{logstore.Command(), certs.Command(), webhooks.Command()})
}

// TestHarm checks that no running client loses an instance, a list or a configuration beyond what a command was asked to
// remove, unless the command said so before it acted.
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
	s.Stdin = cmp.Or(c.stdin, "y\n")
	r := s.Exec(line)
	said, acted := s.BeforeActing()
	if r.Code != c.code || acted == c.sendsNothing {
		t.Fatalf("it has sent a change: %t, and ended with %+v", acted, r)
	}

	losses := s.losses()
	for _, asked := range c.removes {
		if losses[asked] == nil {
			t.Errorf("no client has lost %s, so the case does not do what it says", asked)
		}
		delete(losses, asked)
	}
	warned := c.warns != "" && strings.Contains(said, c.warns)
	for what := range losses {
		if c.covers != nil && !slices.Contains(c.covers, what) {
			t.Errorf("%v have lost %s, which the warning %q does not cover", losses[what], what, c.warns)
		}
	}
	switch {
	case len(losses) > 0 && !warned:
		t.Errorf("clients have lost %v\nbefore it acted, the command said: %s\nin all: %+v", losses, said, r)
	case len(losses) == 0 && c.warns != "":
		t.Errorf("no client has lost anything, so the case does not test the warning %q", c.warns)
	case len(losses) == 0 && strings.Contains(r.Stderr, losesAccess):
		t.Errorf("it warns although nothing is lost: %s", r.Stderr)
	}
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
