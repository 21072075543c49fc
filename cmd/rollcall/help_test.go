package main

import (
	"cmp"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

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

func TestHelp_OfServeBeginsWithTheCommonFlags(t *testing.T) {
	var help strings.Builder
	if code := run(t.Context(), []string{"serve", "--help"}, &help, &help); code != 0 {
		t.Fatal(&help)
	}
	_, flags, _ := strings.Cut(help.String(), "\nFlags:\n")
	sections := strings.Split(flags, "\n\n")
	if first := sections[0]; strings.Count(first, "\n") != len(commonFlags) || !strings.Contains(first, "--data-dir") { // one more is --help
		t.Errorf("it begins with:\n%s", first)
	}
	if len(sections) != len(flagGroups)+1 || !strings.Contains(sections[1], "--join") {
		t.Errorf("%d sections:\n%s", len(sections), flags)
	}
	newServe().Flags().VisitAll(func(f *pflag.Flag) {
		if times := strings.Count(flags, "\n      --"+f.Name+" ") + strings.Count(flags[:len(f.Name)+9], "--"+f.Name+" "); times != 1 && !f.Hidden {
			t.Errorf("--%s is listed %d times", f.Name, times)
		}
	})
}

func TestCommands_TakeWhatANewcomerTypes(t *testing.T) {
	for line, want := range map[string]string{
		"--version":       "rollcall " + buildVersion() + " go",
		"services list x": `unknown command "x"`,
		"undrain":         "undrain needs either SERVICE",
	} {
		var out strings.Builder
		if run(t.Context(), strings.Fields(line), &out, &out); !strings.Contains(out.String(), want) {
			t.Errorf("%s: want %q in %s", line, want, &out)
		}
	}
}

// jargon is the words of the source code for which the manual has common ones. Those that are also plain English or
// the name of a flag, such as "hold" and "claim", count only in phrases that leave no doubt.
var jargon = regexp.MustCompile(`(?i)\b(borrow\w*|loans?|lent|verdicts?|storm guard|gives? way|spare|beats|beating|last beat|` +
	`serving instances?|the hold|(a|the) wait|(an|its|the) edit|their snapshots?|the way back)\b`)

func TestHelp_HasNoJargon(t *testing.T) {
	root := cli.NewRoot(commands()...)
	for queue := []*cobra.Command{root}; len(queue) > 0; queue = append(queue[1:], queue[0].Commands()...) {
		path := strings.Fields(queue[0].CommandPath())[1:]
		var help strings.Builder
		if code := run(t.Context(), append(path, "--help"), &help, &help); code != 0 {
			t.Fatal(&help)
		}
		unwrapped := strings.Join(strings.Fields(help.String()), " ")
		if found := jargon.FindAllString(unwrapped, -1); found != nil {
			t.Errorf("%s --help says %q: use the terms of docs/glossary.md", queue[0].CommandPath(), found)
		}
	}
}
