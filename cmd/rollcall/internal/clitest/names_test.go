package clitest_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// namesOfLists has a pattern for all that each line prints with -o name, with commas for line ends.
var namesOfLists = map[string]string{
	"accounts":                               "admin,",
	"accounts roles":                         "ROLE_ADMIN,",
	"ai":                                     "",
	"apps -q orders":                         "orders,",
	"apps -A -q orders":                      "'public orders',",
	"apps orders":                            "orders,",
	"audit --action namespace":               "prod,",
	"audit --action config -n prod":          "'prod DEFAULT_GROUP/c.yaml',",
	"clients":                                `[\w.-]+,`,
	"configs":                                "a.yaml,SHOP/b.yaml,",
	"configs list -A":                        "'prod c.yaml','public a.yaml','public SHOP/b.yaml',",
	"configs changes":                        "SHOP/b.yaml,a.yaml,",
	"configs changes -A --limit 1":           "'prod c.yaml',",
	"configs drafts":                         `\d+,`,
	"subscribers -A":                         `127.2.0.1:\d+,`,
	"configs history a.yaml":                 `\d+,\d+,`,
	"configs listeners a.yaml":               "127.2.0.1,",
	"configs listeners --address 127.2.0.1":  "'public a.yaml',",
	"contexts":                               "home,",
	"events orders":                          "orders 127.1.0.1:80,orders 127.1.0.2:80,",
	"events --summary -n prod --kind config": "c.yaml,",
	"instances":                              "orders 127.1.0.1:80,orders 127.1.0.2:80,PAY@@tax 127.1.0.3:80,",
	"instances orders":                       "orders 127.1.0.1:80,orders 127.1.0.2:80,",
	"instances -A --ip 127.1.0.4":            "'prod orders' 127.1.0.4:80,",
	"members":                                "n1,n2,n3,",
	"namespaces":                             "(prod,|public,){2}",
	"overrides":                              "orders 127.1.0.2:80,",
	"overrides --standing":                   `'public [^,]*zone=a',`,
	"problems --weak-spots -n prod":          "orders,shop,",
	"quotas":                                 "(prod,|public,){2}",
	"quotas configs prod":                    "c.yaml,",
	"quotas configs --limit 1":               "'public a.yaml',",
	"services":                               "orders,PAY@@tax,",
	"services -A -q orders":                  "'prod orders','public orders',",
	"services -n empty":                      "",
	"subscribers orders":                     `127.2.0.1:\d+,`,
	"switches":                               `(\w+,)*pushEnabled,(\w+,)*`,
	"tokens":                                 "ci,",
	"webhooks":                               "",
	"problems -n prod":                       "",
}

// noLists are the commands that read and print something else.
var noLists = []string{
	"accounts explain", "backup", "backup save", "compare", "configs diff", "configs export", "configs get", "configs watch", "debug", "diff",
	"doctor", "explain", "export", "health", "quotas budget", "service", "status", "verify", "watch", "whoami",
}

func TestNames_OfEveryList(t *testing.T) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		d := &firstDay{twoSites: twoSites{Shell: &clitest.Shell{T: t}}}
		d.write("password", firstPassword)
		d.write("content", "a: 1")
		d.write("next", "a: 2")
		d.Shell, d.Cluster = clitest.Live(t, allCommands, prepareAccounts)
		d.Shell.Until("accounts", clitest.Prints("ROLE_ADMIN"))
		for _, line := range []string{
			"namespaces create prod", "tokens create ci prod r", "login home",
			"register orders 127.1.0.1:80 --app orders" + withoutBeats, "register orders 127.1.0.2:80 --app orders" + withoutBeats,
			"register PAY@@tax 127.1.0.3:80" + withoutBeats, "register orders 127.1.0.4:80 -n prod --app shop" + withoutBeats,
			"drain orders 127.1.0.2:80", "drain -m zone=a --yes",
			"configs set a.yaml -f content", "configs set a.yaml -f next", "configs set SHOP/b.yaml -f content", "configs set c.yaml -f content -n prod",
			"configs set a.yaml -f content --draft",
		} {
			d.Must(line)
			time.Sleep(time.Second)
		}
		client := d.spring("127.2.0.1", "")
		client.Subscribe("orders", "")
		client.ListenConfigs(grpcclient.Config{Group: "DEFAULT_GROUP", DataID: "a.yaml"}.Holding("a: 2"))
		d.pass(5 * time.Second)
		for line, want := range namesOfLists {
			d.printsNames(line, want)
		}
		d.Fails("configs drafts 1 -o name", cli.ExitUsage, "-o name")

		for line := range strings.Lines(d.Must("overrides orders -o name")) {
			d.Must("undrain " + strings.TrimSpace(line))
		}
		d.printsNames("overrides", "")
		for list, command := range map[string]string{"configs": "configs set -f next ", "services": "services set --threshold 0.5 "} {
			for line := range strings.Lines(d.Must(list + " -A -o name")) {
				d.Fails(command+strings.TrimSpace(line), cli.ExitUsage, "")
			}
		}
		d.Fails("configs delete a.yaml SHOP/b.yaml", cli.ExitNotFound, "one NAME at a time")
		d.printsNames("configs", "a.yaml,SHOP/b.yaml,")

		d.Must("services set orders -n prod --min-instances 2")
		d.pass(2 * time.Minute)
		if r := d.Exec("problems -o name"); r.Stdout != "'prod orders'\n" || r.Code != cli.ExitDiffers {
			t.Errorf("problems: %+v", r)
		}
	})
}

func (d *firstDay) printsNames(line, want string) {
	d.T.Helper()
	got := strings.ReplaceAll(d.Must(line+" -o name"), "\n", ",")
	if !regexp.MustCompile("^" + want + "$").MatchString(got) {
		d.T.Errorf("%s -o name: got %q, want %s", line, got, want)
	}
}

func TestNames_EveryOtherCommandRefusesBeforeItActs(t *testing.T) {
	root := cli.NewRoot(allCommands()...)
	lists := map[string]bool{}
	for line := range namesOfLists {
		cmd, _, _ := root.Find(strings.Fields(line))
		lists[nameOf(cmd)] = true
	}
	s := clitest.New(t, allCommands)
	t.Setenv(cli.EnvName("context"), "unsaved") // a command that goes on reaches no cluster
	names := commandNames(t)
	t.Chdir(t.TempDir())
	for name := range names {
		cmd, _, _ := root.Find(strings.Fields(name))
		if lists[name] || cmd.Flag("output") == nil {
			continue
		}
		if slices.Contains(readsOnly, name) && !slices.Contains(noLists, name) {
			t.Errorf("%q needs a line in namesOfLists or noLists", name)
		}
		arguments := strings.TrimPrefix(cmd.Use, cmd.Name())
		s.Fails(name+arguments+" -o name", cli.ExitUsage, "-o name is only for lists")
	}
}
