package proofs

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const (
	// asNacos ends the name of a subtest whose application logs in with the tutorialAccount.
	asNacos = "-as-nacos"
	// savedContent is what the applications have in their local copies.
	savedContent = "from the open cluster"
	// listenerRound is longer than any SDK's pause after a refused listener.
	listenerRound = 6 * time.Second
)

var (
	// remedies finds the commands that make an account, and the variable that opens the cluster.
	remedies = regexp.MustCompile(`run on a node: (rollcall accounts create (\w+);[^)]*)\).* set (\w+=false) on all nodes and restart them`)
	// refused matches each SDK's error for a refusal, and none for an outage.
	refused = regexp.MustCompile(`\b403\b|ROLLCALL_AUTH|get config forbidden|Insufficient privilege|get access token failed`)
	// hidesAdvice are the applications whose SDK drops both the body and the status line of a refused call.
	hidesAdvice = []string{"py-1"}
)

// A new cluster with nothing set takes the place of an open one. It refuses the applications of another host, which keep
// their local copies and learn both remedies. Each remedy then makes them work.
// A subtest is named after its SDK, with "-as-nacos" if it has credentials that no account matches.
func TestStrangers(t *testing.T) {
	var names []string
	for _, sdk := range remoteSDKs {
		names = append(names, sdk, sdk+asNacos)
	}
	h := newHosts(t)
	join := func(t *testing.T, name string) *stranger { return newStranger(t, h, name) }
	inLockstep(t, names, join, func(all *lockstep[*stranger]) {
		h.startAll(t, "ROLLCALL_AUTH=false")
		all.each((*stranger).saveCopy)
		for _, n := range h.Nodes() {
			n.Kill()
			n.Wipe()
		}
		h.startAll(t)
		advice := adviceOf(t, h.Nodes()[0])
		all.each((*stranger).keepsCopyWhileRunning)
		all.each(func(s *stranger) { s.cannotRead(advice.text) })
		all.each(func(s *stranger) { s.cannotRegister(advice.text) })

		h.typeOnNode(t, advice.commands, password)
		all.each(func(s *stranger) { s.works(agent.Account{User: advice.user, Password: password}) })

		for _, n := range h.Nodes() {
			n.Env = []string{advice.variable}
			h.restart(t, n)
		}
		for _, n := range h.Nodes() {
			h.Until("an open "+n.ID, func() bool { return n.Keys("any") != nil })
		}
		all.each(func(s *stranger) { s.works(s.account) })
	})
}

// advice is the part of a refusal that names the remedies.
type advice struct{ text, commands, user, variable string }

func adviceOf(t *testing.T, n *nodes.Node) advice {
	t.Helper()
	a, err := n.Do(http.MethodGet, "/instance/list", url.Values{"serviceName": {"any"}})
	must(t, err)
	var refusal struct{ Message string }
	must(t, json.Unmarshal([]byte(a.Body), &refusal))
	found := remedies.FindStringSubmatch(refusal.Message)
	if a.Status != http.StatusForbidden || found == nil {
		t.Fatalf("%d %s, want 403 with both remedies", a.Status, a.Body)
	}
	return advice{text: found[0], commands: found[1], user: found[2], variable: found[3]}
}

// stranger is an application on another host, with a process of its own.
type stranger struct {
	t         *testing.T
	hosts     *hosts
	name, sdk string
	account   agent.Account
	home      string
	program   *agent.Agent
	first     *application // from the time of the open cluster
}

func newStranger(t *testing.T, h *hosts, name string) *stranger {
	s := &stranger{t: t, hosts: h, name: name, home: filepath.Join(newDir(t, name), "home")}
	sdk, logsIn := strings.CutSuffix(name, asNacos)
	s.sdk = sdk
	if logsIn {
		s.account = tutorialAccount
	}
	s.program = h.startSDK(t, sdk, s.home)
	return s
}

// restart keeps the local copies, and removes the logs.
func (s *stranger) restart() {
	s.program.Kill()
	must(s.t, os.RemoveAll(filepath.Join(s.home, "log")))
	s.program = s.hosts.startSDK(s.t, s.sdk, s.home)
}

// log has the warnings and errors of the present process.
func (s *stranger) log() string {
	files, err := filepath.Glob(filepath.Join(s.home, "log", "*.log"))
	must(s.t, err)
	var all strings.Builder
	for _, file := range append(files, s.home+".err") {
		text, err := os.ReadFile(file)
		must(s.t, err)
		all.Write(text)
	}
	return all.String()
}

func (s *stranger) saveCopy() {
	s.first = s.hosts.startApplication(s.t, s.program, s.name, s.account, savedContent)
	s.hasCopy(s.first.feed)
}

// hasCopy checks the file, and that the listener, if there is one, has heard of nothing else.
func (s *stranger) hasCopy(feed *agent.Feed) {
	s.t.Helper()
	patiently(s.t, func() error { // a listener may be writing the file
		if got, _ := s.first.configs.Snapshot(s.name); got != savedContent {
			return fmt.Errorf("the local copy is %q, want %q", got, savedContent)
		}
		return nil
	})
	if feed == nil {
		return
	}
	for _, l := range feed.Since(0) {
		if l.Content != savedContent {
			s.t.Errorf("the listener is called back with %q", l.Content)
		}
	}
}

// awaitRefusal repeats a call while the client has not reached a node, and returns the SDK's error.
func (s *stranger) awaitRefusal(call func(context.Context) error) (refusal error) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), hostsPatience)
	defer cancel()
	patiently(s.t, func() error {
		refusal = call(ctx)
		if refusal == nil || !refused.MatchString(refusal.Error()) {
			return fmt.Errorf("the call ends with %v, want a refusal", refusal)
		}
		return nil
	})
	return refusal
}

func (s *stranger) keepsCopyWhileRunning() {
	s.awaitRefusal(func(ctx context.Context) error { return s.first.reads(ctx, savedContent) })
	time.Sleep(listenerRound)
	s.hasCopy(s.first.feed)
}

// cannotRead starts an application that has only a configuration client.
func (s *stranger) cannotRead(advice string) {
	s.restart()
	configs, refusal := s.program.OpenConfigs(s.t.Context(), s.name, s.hosts.servers(), "", s.account)
	var feed *agent.Feed
	if refusal == nil {
		refusal = s.awaitRefusal(func(ctx context.Context) error {
			_, err := configs.Read(ctx, s.name)
			return err
		})
		feed, _ = configs.Listen(s.t.Context(), s.name) // an SDK may pass the refusal on or not
		time.Sleep(listenerRound)
	}
	s.hasCopy(feed)
	s.shows(advice, "a read", refusal)
}

// cannotRegister starts an application that has only a naming client.
func (s *stranger) cannotRegister(advice string) {
	s.restart()
	ctx, cancel := context.WithTimeout(s.t.Context(), hostsPatience)
	defer cancel()
	naming, refusal := s.program.OpenAs(ctx, s.name, s.hosts.servers(), s.account)
	if refusal == nil {
		patiently(s.t, func() error {
			_, refusal = naming.Register(ctx, defaultGroup, s.name, applicationInstance)
			if refusal != nil && strings.Contains(strings.ToLower(refusal.Error()), "not connected") {
				return refusal
			}
			return nil
		})
	}
	if refusal == nil {
		s.t.Fatal("the registration is accepted")
	}
	s.shows(advice, "a registration", refusal)
	s.program.Kill()
}

// shows checks that the SDK's user can read the advice.
func (s *stranger) shows(advice, call string, refusal error) {
	s.t.Helper()
	var places []string
	if strings.Contains(refusal.Error(), advice) {
		places = append(places, "error")
	}
	if strings.Contains(s.log(), advice) {
		places = append(places, "log")
	}
	hidden := slices.Contains(hidesAdvice, s.name)
	switch {
	case hidden && places != nil:
		s.t.Errorf("after %s the advice is in %v, so hidesAdvice is out of date", call, places)
	case hidden && !refused.MatchString(refusal.Error()):
		s.t.Errorf("%s fails with %v, want a refusal", call, refusal)
	case hidden:
		s.t.Logf("%s: after %s the SDK says only: %v", s.name, call, refusal)
	case places == nil:
		s.t.Errorf("after %s the advice is neither in the log nor in the error: %v", call, refusal)
	default:
		s.t.Logf("%s: after %s the advice is in %v", s.name, call, places)
	}
}

// works starts the application again with these credentials.
func (s *stranger) works(as agent.Account) {
	s.restart()
	a := s.hosts.startApplication(s.t, s.program, s.name, as, "published as "+as.User)
	a.hearsOfAChange(s.t, "changed as "+as.User)
	s.program.Kill()
}
