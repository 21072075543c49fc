package cli

import (
	"os"
	"strings"
	"testing"
)

func TestWords_NameCommandsThatExist(t *testing.T) {
	listed, err := os.ReadFile("../../testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	usages := "\n" + string(listed)
	var commands []string
	for _, n := range nouns {
		commands = append(commands, n.command)
		if n.aliases != "" && !strings.Contains(usages, "\n"+n.command+"\n") {
			t.Errorf("%s has aliases, although it takes arguments", n.command)
		}
	}
	for _, v := range verbs {
		commands = append(commands, v.commandsFor("")...)
	}
	for _, command := range commands {
		path, _, _ := strings.Cut(command, " --")
		if !strings.Contains(strings.ReplaceAll(usages, "\n", " \n"), "\n"+path+" ") {
			t.Errorf("there is no command %s", command)
		}
	}
}
