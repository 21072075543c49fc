package main

import (
	"cmp"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

func TestCommands_AreInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../../docs/cli.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, cmd := range commands() {
		if !strings.Contains(string(manual), "`"+cmd.Name()+"`") {
			t.Errorf("docs/cli.md does not list %s", cmd.Name())
		}
	}
}

// exampleLine finds the command lines in an example, up to a comment, pipe or redirection.
var exampleLine = regexp.MustCompile(`(?m)(?:^|\|) +rollcall ([^#|<>\n]*)`)

func TestHelp_ExamplesUseFlagsThatExist(t *testing.T) {
	for queue := commands(); len(queue) > 0; queue = append(queue[1:], queue[0].Commands()...) {
		for _, line := range exampleLine.FindAllStringSubmatch(queue[0].Example, -1) {
			cmd, flags, err := cli.NewRoot(commands()...).Find(strings.Fields(line[1]))
			if err := cmp.Or(err, cmd.ParseFlags(flags)); err != nil || !cmd.HasParent() {
				t.Errorf("%s: %v", line[0], err)
			}
		}
	}
}
