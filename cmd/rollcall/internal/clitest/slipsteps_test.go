package clitest_test

import (
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

// This file has what the manual tells users to type in order to change something.

// step is a command, a manifest or the hook.
type step struct {
	// text has each value that can slip as {kind:value}. With the plain values, it is in the manual.
	text string
	// run is nil for a command line.
	run      func(s *shop, text string) clitest.Result
	before   []string
	accounts bool
	// took is the user's intent.
	took func(s *shop, r clitest.Result) bool
	// anew are the kinds of values whose slips ask for something else that is valid, such as another configuration.
	anew string
}

func serves(first, second, third float64) func(*shop, clitest.Result) bool {
	return func(s *shop, _ clitest.Result) bool { return s.serves(first, second, third) }
}

func holds(ofCanary, ofOther string) func(*shop, clitest.Result) bool {
	return func(s *shop, _ clitest.Result) bool { return s.holds(ofCanary, ofOther) }
}

func oneHolds(s *shop, _ clitest.Result) bool {
	return s.holds(newText, presentText) || s.holds(presentText, newText)
}

// onceApproved is the intent of a draft: nothing changes, until its approval has the effect of took.
func onceApproved(before, took func(*shop, clitest.Result) bool) func(*shop, clitest.Result) bool {
	return func(s *shop, r clitest.Result) bool {
		if !before(s, r) {
			s.T.Errorf("a draft took effect: the consumers hold %s", s)
		}
		s.Exec("configs approve --yes " + draftID(s.Shell))
		time.Sleep(2 * time.Second)
		return took(s, r)
	}
}

func isDiscarded(s *shop, _ clitest.Result) bool {
	return s.Must("configs drafts") == "" && s.holds(presentText, presentText)
}

func borrows(want bool) func(*shop, clitest.Result) bool {
	return func(s *shop, _ clitest.Result) bool { return s.borrows() == want }
}

func watchesMinimum(s *shop, _ clitest.Result) bool {
	r := s.Exec("drain orders 10.0.1.6:8080 -n prod -g " + s.group)
	return strings.Contains(r.Stderr, "minimum")
}

func admitsOrders(s *shop, _ clitest.Result) bool { return s.admits(s.login("orders")) }

// outdatesBackup wants the key of old.rcbak to be replaced, and still accepted or not.
func outdatesBackup(accepted bool) func(*shop, clitest.Result) bool {
	return func(s *shop, _ clitest.Result) bool {
		old := keySite{twoSites: twoSites{Shell: s.Shell}}.tokenFrom("old.rcbak")
		return len(s.node.Node.State().Accounts().Keys.Replaced) > 0 && s.admits(old) == accepted && s.admits(s.login("admin"))
	}
}

var (
	inGray   = []string{"configs set orders.yaml -f orders.yaml -n prod --gray-ips 10.0.0.5 --wait"}
	drafted  = []string{"configs set orders.yaml -f orders.yaml -n prod --draft"}
	withUser = []string{"accounts create orders"}
)

var steps = []step{
	{text: "drain {service:orders} {address:10.0.1.5:8080} -n {namespace:prod} --wait", took: serves(0, 1, 1)},
	{text: "undrain {service:orders} {address:10.0.1.5:8080} -n {namespace:prod}", before: []string{"drain orders 10.0.1.5:8080 -n prod"}, took: serves(1, 1, 1)},
	{text: "drain --ip {ip:10.0.1.5} -n {namespace:prod} --wait", took: serves(0, 1, 1)},
	{text: "set {service:orders} {address:10.0.1.6:8080} -n {namespace:prod} --weight {number:0.1} --reason canary --wait", took: serves(1, 0.1, 1)},
	{text: "set {service:orders} {address:10.0.1.6:8080} -n {namespace:prod} --clear", before: []string{"set orders 10.0.1.6:8080 -n prod --weight 0.1"}, took: serves(1, 1, 1)},
	{text: `drain -n {namespace:prod} -m {label:zone}={label:a} --for {duration:2h} --reason "power work" --wait`, took: serves(0, 1, 1)},
	{text: "drain -n {namespace:prod} -m {label:zone}={label:a} --undo", before: []string{"drain -n prod -m zone=a --yes"}, took: serves(1, 1, 1)},
	{text: "services set {service:orders} -n {namespace:prod} --min-instances {number:3}", took: watchesMinimum, anew: "service"},
	{text: "namespaces set {namespace:dev-feature} --fallback {namespace:dev}", took: borrows(true)},
	{text: "namespaces set {namespace:dev-feature} --fallback {word:none} --wait --yes --allow outage", before: []string{"namespaces set dev-feature --fallback dev --yes"}, took: borrows(false)},

	{text: "configs set {key:orders.yaml} -f {file:orders.yaml} -n {namespace:prod}", took: holds(newText, newText), anew: "key namespace group"},
	{text: "configs set {key:orders.yaml} -f {file:orders.yaml} -n {namespace:prod} --gray-ips {ip:10.0.0.5} --reason 'larger pages' --wait", took: holds(newText, presentText)},
	{text: "configs set {key:orders.yaml} -f {file:orders.yaml} -n {namespace:prod} --gray-share {share:1} --wait", took: oneHolds},
	{text: "configs set {key:orders.yaml} -f {file:orders.yaml} -n {namespace:prod} --gray-share {share:25%} --wait", before: inGray, took: holds(newText, presentText)},
	{text: "configs promote {key:orders.yaml} {word:beta} -n {namespace:prod} --wait", before: inGray, took: holds(newText, newText)},
	{text: "configs delete {key:orders.yaml} --gray {word:beta} -n {namespace:prod}", before: inGray, took: holds(presentText, presentText)},
	{text: "configs promote {key:orders.yaml} -n {namespace:prod} --wait", before: inGray, took: holds(newText, newText)},
	{text: "configs rollback {key:orders.yaml} -n {namespace:prod} --wait", took: holds(oldText, oldText), anew: "repetition"},
	{text: "configs apply {file:./configs} -n {namespace:prod} --prune --yes --wait", took: holds(newText, newText), anew: "namespace group"},

	{text: "configs set {key:orders.yaml} -f {file:orders.yaml} -n {namespace:prod} --draft", anew: "key namespace group",
		took: onceApproved(holds(presentText, presentText), holds(newText, newText))},
	{text: "configs set {key:orders.yaml} -f {file:orders.yaml} -n {namespace:prod} --gray-share {share:1} --draft --reason 'larger pages'",
		took: onceApproved(holds(presentText, presentText), oneHolds)},
	{text: "configs promote {key:orders.yaml} {word:beta} -n {namespace:prod} --draft", before: inGray, took: onceApproved(holds(newText, presentText), holds(newText, newText))},
	{text: "configs delete {key:orders.yaml} --gray {word:beta} -n {namespace:prod} --draft", before: inGray,
		took: onceApproved(holds(newText, presentText), holds(presentText, presentText))},
	{text: "configs rollback {key:orders.yaml} -n {namespace:prod} --draft", took: onceApproved(holds(presentText, presentText), holds(oldText, oldText))},
	{text: "configs apply {file:./configs} -n {namespace:prod} --draft", anew: "namespace group", took: onceApproved(holds(presentText, presentText), holds(newText, newText))},
	{text: "configs approve {id:412} -n {namespace:prod} --wait", run: typeWithID, before: drafted, took: holds(newText, newText)},
	{text: "configs discard {id:412} -n {namespace:prod} --reason 'too large'", run: typeWithID, before: drafted, took: isDiscarded},

	{text: "tokens create deploy {namespace:prod} {word:rw}", accounts: true, took: func(s *shop, r clitest.Result) bool { return s.admits(strings.TrimSpace(r.Stdout)) }},
	{text: "tokens create configs-ci {namespace:prod} {word:none} --configs {word:rw}", accounts: true,
		took: func(s *shop, r clitest.Result) bool { return s.takesPublish(strings.TrimSpace(r.Stdout)) }},
	{text: "accounts bind {word:orders} {word:shop}", accounts: true, took: admitsOrders,
		before: append(withUser, "accounts bind admin shop", "accounts grant shop prod:*:naming/* rw")},
	{text: "accounts grant {word:shop} '{namespace:prod}:*:{word:naming}/*' {word:rw}", accounts: true, took: admitsOrders, before: append(withUser, "accounts bind orders shop")},
	{text: "accounts rotate-key", accounts: true, before: []string{"backup save old.rcbak"}, took: outdatesBackup(true)},
	{text: `accounts rotate-key --now --reason "a backup has leaked"`, accounts: true, before: []string{"backup save old.rcbak"}, took: outdatesBackup(false)},

	{text: "overrides:\n  - {namespace: {namespace:prod}, service: {service:orders}, ip: {ip:10.0.1.6}, port: {port:8080}, weight: 0.1, reason: canary}", run: applyManifest, took: serves(1, 0.1, 1)},
	{text: `standingDrains:` + "\n" + `  - {namespace: {namespace:prod}, select: ["metadata.{label:zone}={label:a}"], reason: power work}`, run: applyManifest, took: serves(0, 1, 1)},
	{text: "fallbacks:\n  - {namespace: {namespace:dev-feature}, sources: [{namespace:dev}]}", run: applyManifest, took: borrows(true)},
	{text: "services:\n  - {namespace: {namespace:prod}, service: {service:orders}, minInstances: 3}", run: applyManifest, took: watchesMinimum, anew: "service"},

	{text: "{service:orders} {ip:10.0.1.5} {port:8080} -n {namespace:prod}", run: runHook, took: serves(0, 1, 1)},
}

// typeLine answers every question with yes, as a user in a hurry does.
func typeLine(s *shop, line string) clitest.Result {
	line = strings.ReplaceAll(line, "'", `"`)
	if strings.Contains(s.Exec(line+" --help").Stdout, "-y, --yes") {
		line += " --yes"
	}
	return s.Exec(line)
}

// typeWithID puts the id of the shop's draft in place of the guide's.
func typeWithID(s *shop, line string) clitest.Result {
	return typeLine(s, strings.ReplaceAll(line, "412", draftID(s.Shell)))
}

func applyManifest(s *shop, text string) clitest.Result {
	s.write("manifest.yaml", manifestHeader+text+"\n")
	return typeLine(s, "apply -f manifest.yaml")
}

// manual is read before any test changes the directory.
var manual = func() map[string]string {
	pages := map[string]string{}
	for _, name := range []string{"deploy", "configs", "develop", "troubleshoot", "secure"} {
		text, err := os.ReadFile("../../../../docs/guide/" + name + ".md")
		if err != nil {
			panic(err)
		}
		pages[name] = string(text)
	}
	return pages
}()

var hookTarget = regexp.MustCompile(`"http://rollcall:8848(/[^"]+)"`)

// runHook sends the request of the guide's preStop hook for "SERVICE IP PORT [-n NAMESPACE]".
func runHook(s *shop, text string) clitest.Result {
	words := strings.Split(strings.ReplaceAll(text, `""`, ""), " ")
	target := strings.NewReplacer("greeter", words[0], "$POD_IP", words[1], "8080", words[2]).Replace(hookTarget.FindStringSubmatch(manual["deploy"])[1])
	if len(words) > 3 {
		target += "&namespace=" + words[4]
	}
	answer, err := s.node.Call(http.MethodPost, target, "")
	if err != nil {
		s.T.Fatal(err)
	}
	if answer.Status != http.StatusOK {
		return clitest.Result{Code: 1, Stderr: answer.Body}
	}
	return clitest.Result{Stdout: answer.Body}
}

// changingLine is a command of the guide that changes what applications get.
var changingLine = regexp.MustCompile("(?m)(?:^|`)rollcall ((?:drain|undrain|set|deregister|apply|(?:services|namespaces) set|configs (?:set|delete|promote|rollback|apply|approve|discard)|accounts (?:bind|grant)|tokens create) [^`\n&]*|accounts rotate-key[^`\n&]*)")

// shape leaves of a line what decides the code that runs: its command, and the flags that choose a target.
func shape(line string) string {
	var kept []string
	for i, word := range strings.Fields(line) {
		chooses := slices.Contains([]string{"--ip", "-m", "--undo", "--clear", "none", "--min-instances", "--gray-share", "--draft"}, word)
		isCommand := i == 0 || i == 1 && slices.Contains([]string{"configs", "accounts"}, kept[0])
		if chooses || isCommand {
			kept = append(kept, word)
		}
	}
	return strings.Join(kept, " ")
}

func TestSlips_CoverTheGuide(t *testing.T) {
	covered := map[string]bool{}
	for _, step := range steps {
		covered[shape(plain(step.text))] = true
	}
	found := 0
	for name, page := range manual {
		for _, m := range changingLine.FindAllStringSubmatch(page, -1) {
			found++
			if !covered[shape(m[1])] {
				t.Errorf("%s.md has a command whose slips are not tested: %s", name, m[1])
			}
		}
	}
	if found < len(steps) {
		t.Errorf("the guide has only %d such commands", found)
	}
}
