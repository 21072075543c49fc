package clitest_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

// This file says for each command what the test of harm does with it.

// readsOnly change nothing in a cluster. Those with subcommands list, or print their help.
var readsOnly = []string{
	"accounts", "accounts explain", "accounts roles", "ai", "apps", "audit", "backup", "backup save", "clients", "compare",
	"configs", "configs changes", "configs diff", "configs drafts", "configs export", "configs get", "configs history", "configs list",
	"configs listeners", "configs watch", "debug", "diff", "doctor", "events", "explain", "export", "health", "instances", "members", "namespaces",
	"overrides", "problems", "quotas", "quotas budget", "quotas configs", "service", "services", "status", "subscribers", "switches",
	"tokens", "verify", "watch", "webhooks", "whoami",
}

// localOnly call no cluster, and say why.
var localOnly = map[string]string{
	"backup inspect":  "reads a file",
	"backup verify":   "reads a file",
	"completion":      "prints a script",
	"contexts":        "reads the user's file of contexts",
	"contexts delete": "edits the user's file of contexts",
	"contexts use":    "edits the user's file of contexts",
	"demo":            "runs a node of its own",
	"help":            "prints a text",
	"members recover": "edits the directory of a stopped node",
	"secret":          "prints a new secret",
	"serve":           "is the node",
	"store":           "prints its help",
	"store convert":   "edits the directory of a stopped node",
	"tls":             "prints its help",
	"tls add-ca":      "edits a folder of certificates",
	"tls drop-old-ca": "edits a folder of certificates",
	"tls init":        "makes a folder of certificates",
	"tls renew":       "edits a folder of certificates",
	"version":         "prints a text",
}

// needsRealTime change a cluster, but cannot run here.
var needsRealTime = map[string]string{
	"bench": "dials the operating system's sockets, and writes only under names with its own prefix",
}

// harmCase is one run of a changing command. Its standard input is no terminal.
type harmCase struct {
	line string
	// variant tells cases with the same line apart.
	variant string
	// stdin is "y" unless it is set.
	stdin string
	// nodes is 1 unless it is set.
	nodes int
	tweak func(*server.Options)
	// login, unless nil, makes the credentials that the applications have in place of shop's.
	login func(*site) (user, password string)
	// early runs before the applications start, and before runs after that.
	early, before func(*site)

	code         int
	sendsNothing bool
	// showsNothing marks a change that the test cannot read back, or whose intent holds already.
	showsNothing bool
	// stop is the one at which it must change nothing.
	stop string
	// removes is what the command is asked to take from the clients.
	removes []string
	// revokes is for a command that names an access, a switch or a whole state on which the clients depend. It must ask, with
	// these words. covers, unless nil, are all the losses that the question may stand for.
	revokes string
	covers  []string
}

// losesAccess is in each warning about an account, and must not appear where nothing is lost.
const losesAccess = "lose their instances"

const otherPassword = "another-secret"

var harmCases = []harmCase{
	{line: "accounts create ann", stdin: otherPassword},
	{line: "accounts bind shop more"},
	{line: "accounts grant shop dev:*:* r"},
	{line: "accounts password shop", stdin: otherPassword, revokes: losesAccess},
	{line: "accounts password shop", variant: "unchanged", stdin: shopPassword, sendsNothing: true},
	{line: "accounts password --user shop", stdin: shopPassword + "\n" + otherPassword, revokes: losesAccess},
	{line: "accounts password --user shop", variant: "unchanged", stdin: shopPassword + "\n" + shopPassword, sendsNothing: true},
	{line: "accounts unbind shop shop", revokes: losesAccess},
	{line: "accounts unbind shop ops", code: cli.ExitNotFound},
	{line: "accounts unbind shop ops", variant: "with the same permissions", before: runs("accounts bind shop ops")},
	{line: "accounts unbind shop ROLE_ADMIN", before: runs("accounts bind shop ROLE_ADMIN", "accounts unbind shop shop"), revokes: losesAccess},
	{line: "accounts revoke shop prod:*:* rw", revokes: losesAccess},
	{line: "accounts revoke shop prod:*:* r", code: cli.ExitNotFound},
	{line: "accounts delete shop", revokes: "will lose access"},
	{line: "accounts delete shop", variant: "after the applications have moved", login: secondUser},
	{line: "accounts rotate-key"},
	{line: "accounts rotate-key --now", revokes: "its instances leave their lists"},
	{line: "tokens create deploy prod rw"},
	{line: "tokens revoke deploy", login: apiToken, revokes: "will lose access"},
	{line: "login --user shop", stdin: shopPassword, sendsNothing: true},
	{line: "logout", showsNothing: true, before: runs("login --user shop")},

	{line: "register payments 127.0.1.7:8080 -n prod"},
	{line: "register orders 127.0.1.1:8080 -n prod --weight 2", variant: "over an HTTP provider"},
	{line: "register orders 127.0.1.2:8080 -n prod --weight 2", variant: "over a gRPC provider"},
	{line: "register orders 127.0.1.2:8080 -n prod --persistent", code: cli.ExitFailure},
	{line: "deregister orders 127.0.1.2:8080 -n prod", removes: providerIPs[1:2]},
	{line: "drain orders 127.0.1.1:8080 -n prod", removes: providerIPs[:1]},
	{line: "drain --ip 127.0.1.2 -n prod", removes: providerIPs[1:2]},
	{line: "undrain orders 127.0.1.7:8080 -n prod", code: cli.ExitDiffers,
		before: runs("register orders 127.0.1.7:8080 -n prod --disabled", "drain orders 127.0.1.7:8080 -n prod")},
	{line: "drain --all -n prod", code: cli.ExitFailure, stop: "outage"},
	{line: "drain --inside 127.0.1.0/24 -A", code: cli.ExitFailure, stop: "outage"},
	{line: "drain orders 127.0.1.1:8080 -n prod", variant: "at the minimum", before: atMinimum, code: cli.ExitFailure, stop: "below-minimum"},
	{line: "deregister orders 127.0.1.2:8080 -n prod", variant: "at the minimum", before: atMinimum, code: cli.ExitFailure, stop: "below-minimum"},
	{line: "set orders 127.0.1.2:8080 -n prod --weight 0", before: atMinimum, code: cli.ExitFailure, stop: "below-minimum"},
	{line: "register orders 127.0.1.1:8080 -n prod --disabled", before: atMinimum, code: cli.ExitFailure, stop: "below-minimum"},
	{line: "apply -f all.yaml", variant: "with a drain of all", before: writeDrainOfAll, code: cli.ExitFailure, stop: "outage"},
	{line: "drain --ip 127.0.1.2", before: runs("register cart 127.0.1.2:80"), code: cli.ExitUsage, sendsNothing: true},
	{line: `configs set orders.yaml -f orders.yaml -n ""`, code: cli.ExitUsage, stop: "empty-namespace"},
	{line: "configs set orders.yaml -f orders.yaml -n Production", before: runs("namespaces set prod --name Production"), code: cli.ExitUsage, stop: "namespace-name"},
	{line: "configs set orders.yaml -f broken.yaml -n prod", before: writeBroken, code: cli.ExitUsage, sendsNothing: true},
	{line: "accounts delete sohp", code: cli.ExitNotFound},
	{line: "tokens revoke dpeloy", code: cli.ExitNotFound},
	{line: "undrain orders 127.0.1.8:8080 -n prod", code: cli.ExitNotFound, sendsNothing: true},
	{line: "deregister orders 127.0.1.8:8080 -n prod", code: cli.ExitNotFound, sendsNothing: true},
	{line: "services delete odrers -n prod", code: cli.ExitNotFound},
	{line: "namespaces delete prdo", code: cli.ExitNotFound},
	{line: "configs delete odrers.yaml -n prod", code: cli.ExitNotFound, sendsNothing: true},
	{line: "set orders 127.0.1.2:8080 -n prod --weight 0.1 -m lane=blue"},
	{line: "services set orders -n prod --threshold 0.9 --min-instances 9"},
	{line: "services delete orders -n prod", code: cli.ExitFailure},
	{line: "services delete spare -n prod", before: runs("services set spare -n prod")},
	{line: "namespaces set prod --name Production"},
	{line: "namespaces set prod --fallback dev", before: runs("namespaces set dev")},
	{line: "namespaces delete prod", code: cli.ExitFailure},
	{line: "namespaces delete dev", before: runs("namespaces set dev")},
	{line: "namespaces delete old", before: withOld("draft"), code: cli.ExitFailure, stop: "dependents"},
	{line: "namespaces delete old --allow dependents", login: sharedToken, before: withOld("draft", "permission")},
	{line: "quotas set prod --instances 1 --services 1"},
	{line: "quotas delete prod", before: runs("quotas set prod --instances 100")},
	{line: "switches set check false"},
	{line: "switches set expireInstance false"},
	{line: "switches set lightBeatEnabled false"},
	{line: "switches set defaultInstanceEphemeral false"},
	{line: "switches set pushEnabled false", revokes: "get no new lists", covers: []string{listUpdates}},
	{line: "switches set clientBeatInterval 10000"},
	{line: "switches set clientBeatInterval 20000", code: cli.ExitFailure, stop: "outage"},

	{line: "configs set orders.yaml -f orders.yaml -n prod"},
	{line: "configs edit orders.yaml -n prod", before: setEditor},
	{line: "configs rollback orders.yaml -n prod"},
	{line: "configs promote orders.yaml -n prod", before: inBeta},
	{line: "configs delete orders.yaml -n prod", removes: []string{"orders.yaml"}},
	{line: "configs delete orders.yaml --gray beta -n prod", before: inBeta},
	{line: "configs apply configs -n prod", before: writeFolder},
	{line: "configs apply configs -n prod --prune", before: writeFolder, removes: []string{"orders.yaml"}},
	{line: "configs approve $DRAFT -n prod", before: runs(drafted...)},
	{line: "configs discard $DRAFT -n prod", before: runs(drafted...)},
	{line: "configs clone -n dev --to-namespace prod --overwrite", before: inDev},
	{line: "configs import dev.zip -n prod --overwrite", before: inDev},
	{line: "configs trim -n prod", before: runs("configs set orders.yaml -f orders.yaml -n prod")},
	{line: "configs hold --release", showsNothing: true},

	{line: "apply -f all.yaml --prune", before: exportsThen("namespaces set dev")},
	{line: "apply -f all.yaml --prune", variant: "without a namespace that has a draft", code: cli.ExitFailure, stop: "dependents",
		early: exportsThen(), before: withOld("draft")},
	{line: "apply -f all.yaml --prune", variant: "without the user", login: afterExport(secondUser), revokes: losesAccess},
	{line: "apply -f all.yaml --prune", variant: "without the role", revokes: losesAccess,
		early: func(s *site) {
			s.Must("accounts unbind shop shop --yes")
			exportsThen("accounts bind shop ops")(s)
		}},
	{line: "apply -f all.yaml --prune", variant: "without the permission", revokes: losesAccess,
		early: func(s *site) {
			s.Must("accounts revoke shop prod:*:* rw --yes")
			exportsThen("accounts grant shop prod:*:* rw")(s)
		}},

	{line: "backup restore old.rcbak", early: savesThen("namespaces set dev")},
	{line: "backup restore old.rcbak --exact", early: savesThen(), revokes: "consumers lose the providers that registered since", covers: providerIPs},
	{line: "backup restore old.rcbak --keep-accounts=false", variant: "without the user", login: afterBackup(secondUser), revokes: losesAccess},
	{line: "backup restore old.rcbak", variant: "from before the user", showsNothing: true, login: afterBackup(secondUser)},
	{line: "backup restore old.rcbak", variant: "from before the token", showsNothing: true, login: afterBackup(apiToken)},
	{line: "backup restore old.rcbak --keep-accounts=false", variant: "without the token", login: afterBackup(apiToken), revokes: "whose clients lose access"},
	{line: "backup restore old.rcbak --keep-accounts=false", variant: "with another password", login: afterBackup(newPassword), revokes: losesAccess},
	{line: "backup restore old.rcbak --keep-accounts=false", variant: "without the permission", revokes: losesAccess,
		early: func(s *site) {
			s.Must("accounts revoke shop prod:*:* rw --yes")
			savesThen("accounts grant shop prod:*:* rw")(s)
		}},
	{line: "backup restore old.rcbak", variant: "without pushes", revokes: "get no new lists", covers: []string{listUpdates},
		early: runs("switches set pushEnabled false", "backup save old.rcbak", "switches set pushEnabled true")},
	{line: "backup restore old.rcbak", variant: "without a configuration", revokes: "orders.yaml", covers: []string{"orders.yaml"},
		early: func(s *site) {
			s.Must("configs delete orders.yaml -n prod --yes")
			savesThen("configs set orders.yaml -f orders.yaml -n prod")(s)
		}},

	{line: "import nacos.sql --accounts", before: writeDump},
	{line: "import nacos.sql --accounts --take user/shop", before: writeDump, revokes: losesAccess},
	{line: "import nacos.sql --accounts --take role/ops2", login: narrowedInNacos, before: writeDump, revokes: losesAccess},

	{line: "clients rebalance", showsNothing: true, nodes: 3},
	{line: "members transfer-leader", nodes: 3},
	{line: "members demote n3", nodes: 3},
	{line: "members promote n3", nodes: 3, before: runs("members demote n3")},
	{line: "members remove n3", nodes: 3},
	{line: "members allow n3", showsNothing: true, nodes: 3, before: runs("members remove n3")},
	{line: "webhooks test pipeline", showsNothing: true, tweak: withWebhook, early: startReceiver},
	{line: "webhooks skip pipeline", showsNothing: true, tweak: withWebhook, early: startReceiver, before: refuseAnEvent},
}

// runs gives each line the applications' password as its input.
func runs(lines ...string) func(*site) {
	return func(s *site) {
		for _, line := range lines {
			if strings.HasPrefix(line, "accounts unbind") || strings.HasPrefix(line, "switches set") {
				line += " --yes"
			}
			s.Stdin = shopPassword
			s.Must(line)
		}
	}
}

var (
	atMinimum = runs("services set orders -n prod --min-instances 4")
	inBeta    = runs("configs set orders.yaml -f orders.yaml -n prod --gray-ips 127.0.1.2 --wait")
	inDev     = runs("namespaces set dev", "configs set orders.yaml -f orders.yaml -n dev", "configs export dev.zip -n dev")
)

func secondUser(s *site) (user, password string) {
	runs("accounts create shop2", "accounts bind shop2 shop")(s)
	return "shop2", shopPassword
}

func apiToken(s *site) (user, password string) {
	return "deploy", strings.TrimSpace(s.Must("tokens create deploy prod rw --configs rw"))
}

func sharedToken(s *site) (user, password string) {
	return "deploy", strings.TrimSpace(s.Must("tokens create deploy old,prod rw --configs rw"))
}

func withOld(dependents ...string) func(*site) {
	return func(s *site) { s.makeOld(dependents...) }
}

func newPassword(s *site) (user, password string) {
	s.Stdin = otherPassword
	s.Must("accounts password shop --yes")
	return "shop", otherPassword
}

func narrowedInNacos(s *site) (user, password string) {
	s.addUser("ops2")
	return "ops2", shopPassword
}

func exportsThen(lines ...string) func(*site) {
	return func(s *site) {
		s.write("all.yaml", s.Must("export"))
		runs(lines...)(s)
	}
}

func savesThen(lines ...string) func(*site) {
	return runs(append([]string{"backup save old.rcbak"}, lines...)...)
}

func afterExport(login func(*site) (string, string)) func(*site) (string, string) {
	return func(s *site) (string, string) {
		exportsThen()(s)
		return login(s)
	}
}

func afterBackup(login func(*site) (string, string)) func(*site) (string, string) {
	return func(s *site) (string, string) {
		savesThen()(s)
		return login(s)
	}
}

func writeDrainOfAll(s *site) {
	s.write("all.yaml", manifestHeader+"standingDrains: [{namespace: prod, select: [all]}]")
}

func writeBroken(s *site) { s.write("broken.yaml", "db:\n  password: #Abc123\n") }

func setEditor(s *site) { s.T.Setenv("VISUAL", "cp orders.yaml") }

// writeFolder leaves orders.yaml out.
func writeFolder(s *site) { s.write("configs/common.yaml", newText) }

// writeDump has shop with the same password under another salt, which no node can tell from a new password.
func writeDump(s *site) {
	s.write("nacos.sql", fmt.Sprintf(`INSERT INTO users VALUES ('shop','%s',1), ('ann','%[1]s',1);
INSERT INTO roles VALUES ('shop','shop'), ('ann','ops2');
INSERT INTO permissions VALUES ('shop','prod:*:*','rw'), ('ops2','dev:*:*','r');`, cheapHash(s.T, shopPassword)))
}

const receiverAddr = "127.0.3.1:8080"

func withWebhook(o *server.Options) {
	o.Webhooks.Hooks = []webhook.Hook{{Name: "pipeline", URLFile: "receiver", SecretFile: "signing-key", Events: []string{"config"}}}
}

// startReceiver accepts every message that is not about refused.yaml.
func startReceiver(s *site) {
	listener, err := sockets.Listen("tcp", receiverAddr)
	if err != nil {
		s.T.Fatal(err)
	}
	receiver := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		refused := strings.Contains(string(body), "refused.yaml") && !strings.Contains(string(body), "webhook.skipped")
		if err != nil || refused {
			w.WriteHeader(http.StatusBadRequest)
		}
	})}
	go receiver.Serve(listener)
	s.T.Cleanup(func() { _ = receiver.Close() })
}

func refuseAnEvent(s *site) {
	s.Must("configs set refused.yaml -f orders.yaml -n prod")
	time.Sleep(10 * time.Second)
	s.Until("webhooks -o json", clitest.Prints(`"refused"`))
}
