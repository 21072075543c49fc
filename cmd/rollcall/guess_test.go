package main

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
)

// typed runs a line that must not reach a cluster. One that tries exits with 2 for its context.
func typed(t *testing.T, line string) (code int, printed string) {
	t.Setenv(contexts.EnvFile, filepath.Join(t.TempDir(), "contexts.json"))
	t.Setenv(cli.EnvName("context"), "unsaved")
	var out strings.Builder
	code = run(t.Context(), strings.Fields(line), &out, &out)
	return code, out.String()
}

// everyCommand returns cmd and all below it.
func everyCommand(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		all = append(all, everyCommand(sub)...)
	}
	return all
}

var didYouMean = regexp.MustCompile(`(?i)did you mean (.*?)\?`)

// suggested returns the commands that a message suggests, without the name of the binary.
func suggested(message string) []string {
	match := didYouMean.FindStringSubmatch(message)
	if match == nil {
		return nil
	}
	return strings.Split(strings.ReplaceAll(match[1], "rollcall ", ""), " or ")
}

func TestGuesses_ThatWork(t *testing.T) {
	for line, command := range map[string]string{
		"config": "configs", "config get": "configs get", "kv get": "configs get", "namespace": "namespaces", "ns create": "namespaces set",
		"member": "members", "account": "accounts", "users": "accounts", "token": "tokens", "webhook": "webhooks", "context use": "contexts use",
		"quota": "quotas", "switch": "switches", "client": "clients", "svc": "services", "snapshot save": "backup save",
		"get configs": "configs", "get ns": "namespaces", "ls services": "services", "list users": "accounts",
		"get -n prod cm": "configs", "get instances orders -A": "instances",
	} {
		_, want := typed(t, command+" --help")
		if _, got := typed(t, line+" --help"); got != want {
			t.Errorf("%s is not %s: %.60s", line, command, got)
		}
	}
	for _, line := range []string{"configs ls", "member ls -o json", "accounts roles list", "audit ls", "config drafts ls"} {
		if _, got := typed(t, line); !strings.Contains(got, "unsaved") {
			t.Errorf("%s: %s", line, got)
		}
	}
}

func TestGuesses_ThatAreSuggested(t *testing.T) {
	for line, want := range map[string]string{
		"configs rm a":               "configs delete",
		"configs rm a --yes":         "configs delete",
		"-n prod delete cm a":        "configs delete",
		"kv del a":                   "configs delete",
		"kv put a -f b":              "configs set",
		"put a b":                    "configs set, set, services set",
		"get config a":               "configs get",
		"get configs delete a":       "configs get",
		"get logout":                 "configs get, service, instances",
		"describe svc orders":        "service, services",
		"describe ns prod":           "namespaces",
		"get pods -A":                "instances",
		"get drafts":                 "configs drafts",
		"ls":                         "services, instances, configs",
		"logs -f orders":             "events, audit, configs history",
		"configs log a":              "configs history",
		"configs abort a":            "configs delete NAME --gray GRAY, configs discard",
		"reject 7":                   "configs discard",
		"drafts":                     "configs drafts",
		"delete draft 7":             "configs discard",
		"configs drafts rm 7 --yes":  "configs discard",
		"delete events":              "events",
		"delete pod a":               "deregister",
		"instance list":              "instances",
		"instance delete orders":     "deregister",
		"instances rm orders a:1":    "deregister",
		"service":                    "services",
		"service delete orders":      "services delete",
		"services deregister a":      "deregister",
		"catalog services":           "services",
		"catalog nodes":              "members",
		"endpoint health":            "health",
		"acl token list":             "tokens",
		"user add ann":               "accounts create",
		"role list":                  "accounts roles",
		"token delete a":             "tokens revoke",
		"member rm n3":               "members remove",
		"snapshot status a":          "backup inspect",
		"config use-context prod":    "contexts use",
		"rollout undo a":             "configs rollback",
		"cordon 127.0.0.1":           "drain",
		"agent -dev":                 "serve",
		"promote a":                  "configs promote, members promote",
		"Services":                   "services",
		"drian user 127.0.0.1":       "drain",
		"dereg":                      "deregister",
		"namspacs":                   "namespaces",
		"configs het a":              "configs get",
		"grant shop":                 "accounts grant",
		"auth login":                 "login",
		"login ls now":               "",
		"get service orders":         "service, services",
		"node drain 127.0.0.1":       "drain",
		"namespaces use prod":        "",
		"configs deleted":            "",
		"namespaces dev":             "",
		"webhooks rm a":              "",
		"members remote":             "",
		"restore config a":           "configs rollback",
		"recover config a":           "configs",
		"reregister":                 "",
		"delete drain orders":        "undrain",
		"rm gray a":                  "configs delete NAME --gray GRAY",
		"configs rm beta a":          "configs delete NAME --gray GRAY",
		"configs stop beta":          "configs delete NAME --gray GRAY",
		"rollout delete a":           "configs delete NAME --gray GRAY",
		"delete history a":           "configs trim NAME",
		"namespaces rm beta":         "namespaces delete",
		"configs set a --beta b":     "--gray-ips",
		"configs diff a --beta":      "--gray",
		"services rm drain a":        "undrain",
		"configs rm revision a 3":    "configs history",
		"configs stop":               "",
		"configs beta a":             "configs set NAME --gray-ips IP",
		"configs create a":           "configs set NAME --if-revision 0",
		"services unset orders":      "",
		"delete permission shop":     "accounts revoke, accounts unbind",
		"service -o xml orders":      "",
		"instances --unhealthy":      "--health unhealthy",
		"instances unhealthy a b":    "instances --health unhealthy",
		"configs set a --beta-ips b": "--gray-ips",
		"members --beta":             "",
	} {
		code, printed := typed(t, line)
		if got := strings.Join(suggested(printed), ", "); got != want || code != cli.ExitUsage {
			t.Errorf("%s: want %q, got exit code %d and %s", line, want, code, printed)
		}
	}
	if _, printed := typed(t, "services ls --colour"); !strings.Contains(printed, "unknown flag: --colour") {
		t.Error(printed)
	}
}

// These lists judge the suggestions, so they do not come from the tables that make them.
var (
	readingCommands = strings.Fields(`accounts ai apps audit backup budget changes clients compare configs contexts debug diff doctor drafts events
		explain export get health history inspect instances list listeners members namespaces overrides problems quotas roles service services status
		store subscribers switches tls tokens verify version watch webhooks whoami`)
	deletingCommands = strings.Fields("delete deregister discard drop-old-ca recover remove restore revoke skip trim unbind")

	readingWords  = strings.Fields("ls show describe info view read cat find search see logs log tail top users drains grants logins about catalog")
	changingWords = strings.Fields("put add new write update publish patch cordon uncordon enable disable undo revert copy join accept start run")
	deletingWords = strings.Fields("rm del destroy drop erase purge unset unregister leave force-leave abort cancel reject")
)

// harmOf is 0 for a command that reads, 1 for one that changes and 2 for one that deletes.
func harmOf(cmd *cobra.Command) int {
	switch {
	case slices.Contains(readingCommands, cmd.Name()):
		return 0
	case slices.Contains(deletingCommands, cmd.Name()):
		return 2
	}
	return 1
}

// typosOf returns the word, and what one missing, swapped, wrong or added letter makes of it.
func typosOf(word string) []string {
	typos := []string{word}
	for i := range len(word) {
		typos = append(typos, word[:i]+word[i+1:])
		if i > 0 {
			typos = append(typos, word[:i-1]+word[i:i+1]+word[i-1:i]+word[i+1:])
		}
		for _, letter := range strings.Split("es", "") {
			typos = append(typos, word[:i]+letter+word[i+1:], word[:i+1]+letter+word[i+1:])
		}
	}
	return typos
}

func TestGuesses_NoSuggestionDoesMoreHarmThanWhatWasTyped(t *testing.T) {
	root := cli.NewRoot(commands()...)
	harms := map[string]int{}
	for harm, words := range [][]string{readingWords, changingWords, deletingWords} {
		for _, word := range words {
			harms[word] = harm
		}
	}
	for _, cmd := range everyCommand(root)[1:] {
		harms[cmd.Name()] = harmOf(cmd)
	}
	check := func(parent *cobra.Command, most int, words ...string) {
		err := parent.ValidateArgs(words)
		if err == nil {
			return
		}
		for _, line := range suggested(err.Error()) {
			cmd, _, _ := root.Find(strings.Fields(line))
			if cmd == root || harmOf(cmd) > most {
				t.Errorf("%s %s suggests %s", parent.CommandPath(), strings.Join(words, " "), line)
			}
		}
	}
	for _, parent := range everyCommand(root) {
		if !parent.HasSubCommands() {
			continue
		}
		for word, harm := range harms {
			check(root, harm, word, parent.Name())
			check(parent, harm, word)
			if sub, _, _ := parent.Find([]string{word}); harm > 0 && sub == parent {
				continue // its typo may as well be that of a command here
			}
			for _, typo := range typosOf(word) {
				check(parent, max(harm, harms[typo]), typo)
			}
		}
	}
}

func TestGuesses_AWordThatDeletesRunsNothing(t *testing.T) {
	for _, parent := range everyCommand(cli.NewRoot(commands()...)) {
		if !parent.HasSubCommands() {
			continue
		}
		for _, word := range deletingWords {
			line := strings.TrimPrefix(parent.CommandPath(), "rollcall") + " " + word + " configs"
			if code, printed := typed(t, line); code != cli.ExitUsage || !strings.Contains(printed, "unknown command") {
				t.Errorf("%s: exit code %d, %s", line, code, printed)
			}
		}
	}
}
