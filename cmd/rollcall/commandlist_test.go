package main

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/loadgen"
)

var rewriteCommands = flag.Bool("update-commands", false, "rewrite testdata/commands.txt")

// usages returns a line for each name of each command below parent, with its arguments.
func usages(path string, parent *cobra.Command) (lines []string) {
	for _, cmd := range parent.Commands() {
		for _, name := range append([]string{cmd.Name()}, cmd.Aliases...) {
			lines = append(lines, path+name+strings.TrimPrefix(cmd.Use, cmd.Name())+"\n")
			lines = append(lines, usages(path+name+" ", cmd)...)
		}
	}
	return lines
}

// test/arch cannot import the commands, so it compares the docs with this list.
func TestCommands_AreInTheList(t *testing.T) {
	const path = "testdata/commands.txt"
	root := cli.NewRoot(commands()...)
	bench, _, err := root.Find([]string{"bench"})
	if err != nil {
		t.Fatal(err)
	}
	bench.Use = bench.Name() // to a reader, its loads are subcommands
	for _, load := range loadgen.Ops {
		bench.AddCommand(&cobra.Command{Use: load})
	}
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	want := strings.Join(usages("", root), "")
	if *rewriteCommands {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if listed, err := os.ReadFile(path); err != nil {
		t.Fatal(err)
	} else if string(listed) != want {
		t.Errorf("%s is out of date: go test ./cmd/rollcall -run InTheList -update-commands", path)
	}
}
