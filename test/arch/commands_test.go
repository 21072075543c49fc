package arch

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// commandList is written by cmd/rollcall.TestCommands_AreInTheList, which fails when it is out of date.
const commandList = "../../cmd/rollcall/testdata/commands.txt"

// commandLine has the commands by their words, such as "services set".
type commandLine struct {
	takesArguments map[string]bool
	words          map[string]bool // those of all commands
}

var commandWord = regexp.MustCompile(`^[a-z][a-z-]*$`)

// leadingWords returns the words before the first that cannot be part of a command's name, such as a flag or FILE.
func leadingWords(text string) []string {
	words := strings.Fields(text)
	if end := slices.IndexFunc(words, func(w string) bool { return !commandWord.MatchString(w) }); end >= 0 {
		return words[:end]
	}
	return words
}

func parseCommands(list string) commandLine {
	c := commandLine{map[string]bool{}, map[string]bool{}}
	for usage := range strings.Lines(list) {
		words := leadingWords(usage)
		c.takesArguments[strings.Join(words, " ")] = len(strings.Fields(usage)) > len(words)
		c.words[words[len(words)-1]] = true
	}
	return c
}

// lacks reports whether words name no command. A first argument that is a word of some command counts as a wrong
// subcommand: "service set" would show a service named set, which no page means.
func (c commandLine) lacks(words []string) bool {
	if len(words) > 0 && words[0] == "help" {
		words = words[1:]
	}
	for i, word := range words {
		if _, exists := c.takesArguments[strings.Join(words[:i+1], " ")]; !exists {
			return !c.takesArguments[strings.Join(words[:i], " ")] || c.words[word]
		}
	}
	return false
}

// invocation finds the binary where a shell would run it, and takes the rest of that command.
var invocation = regexp.MustCompile(`(?:^|[|;&(]|\$ | -- |\b(?:sudo|exec|time|do|then|go run) |\b[A-Z_]+=\S* |\bdocker\S* .*? )` +
	`\s*(?:[^\s=]*/)?rollcall(?:\.exe|:\S+)? ([^|;&()]*)`)

// quotedCommands returns the words that follow the binary's name in a page's code. Between backticks, a command
// of several words also counts without that name, as `configs apply` does.
func (c commandLine) quotedCommands(page string) (all [][]string) {
	code := spans(prose(page))
	for _, span := range code {
		if words := leadingWords(span); len(words) > 1 {
			if _, exists := c.takesArguments[words[0]]; exists && c.words[words[1]] {
				all = append(all, words)
			}
		}
	}
	for _, block := range fence.FindAllStringSubmatch(page, -1) {
		if slices.Contains([]string{"", "sh", "bash", "shell", "console"}, block[1]) {
			code = append(code, strings.Split(strings.ReplaceAll(block[2], "\\\n", " "), "\n")...)
		}
	}
	for _, line := range code {
		line, _, _ = strings.Cut(line, "# ")
		for _, m := range invocation.FindAllStringSubmatch(strings.ReplaceAll(line, "|", "||"), -1) {
			all = append(all, leadingWords(m[1]))
		}
	}
	return all
}

func (c commandLine) mistakes(page string) (bad []string) {
	for _, words := range c.quotedCommands(page) {
		// Pages also quote the errors for unserved features, such as "rollcall has no distributed locks".
		if command := strings.Join(words, " "); c.lacks(words) && !strings.HasPrefix(command, "has no") {
			bad = append(bad, fmt.Sprintf("`rollcall %s`: no such command", command))
		}
	}
	return bad
}

func TestDocs_EveryCommandExists(t *testing.T) {
	list, err := os.ReadFile(commandList)
	if err != nil {
		t.Fatal(err)
	}
	commands := parseCommands(string(list))
	for path, page := range currentPages(t) {
		for _, line := range commands.mistakes(page) {
			t.Errorf("%s: %s", path, line)
		}
	}
}

func TestDocs_PlantedCommandsAreFound(t *testing.T) {
	commands := parseCommands("help [command]\nserve\nservice SERVICE\nservices\nservices set SERVICE\nset SERVICE IP\n")
	const good = "rollcall reads `rollcall service orders`, `rollcall COMMAND --help`, `rollcall help services set` and `services set`.\n" +
		"```sh\nrollcall serve --dev   # then; rollcall listens\nhelm upgrade rollcall chart\nROLLCALL=bin/rollcall mvn test\n```\n" +
		"```haproxy\nrollcall resolvers\n```\n"
	const planted = "`service set`, `rollcall service\nset`, `rollcall servicez` and `rollcall help nothing`\n" +
		"   ```sh\n   $ rollcall services drop orders\nrollcall serve | bin/rollcall piped\nA=b rollcall assigned\n" +
		"docker run -p 1:1 \\\n  rollcall:1.0 boxed\ngo run ./cmd/rollcall built\nkubectl exec n1 -- /rollcall inside\n```\n"
	bad := commands.mistakes(unreleased("## Unreleased\n" + good + planted + "## 1.0.0\n`rollcall old`\n"))
	wantReports(t, bad, "service set", "service set", "servicez", "help nothing", "services drop", "piped", "assigned", "boxed", "built", "inside")
}
