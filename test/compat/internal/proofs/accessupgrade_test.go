package proofs

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const (
	// decisionLevel is the feature level that stores who needs a login. The baseline must be below it.
	decisionLevel = 25
	// missedBeats is how long an instance of an HTTP SDK stays healthy without a heartbeat, and a little more.
	missedBeats = 17 * time.Second
	// callPause is between two rounds of an application's calls.
	callPause = 400 * time.Millisecond
	// stepPause follows each restart, so that the applications call every mixture of nodes.
	stepPause = 1500 * time.Millisecond
)

// lostConnection matches the failure of a gRPC call between the end of a connection and the next one. Any node that stops
// closes its connections. Java and Go then repeat a call for only 300 ms, and Python 2 keeps dialing that node until its health check.
var lostConnection = regexp.MustCompile(`(?i)client not connected|StatusCode\.UNAVAILABLE|CancelledError|Server is starting`)

// accessCase is a way to run the baseline.
type accessCase struct {
	name               string
	auth, passwordFile bool
	// accounts are those of each SDK's applications.
	accounts []agent.Account
	stored   string
}

var appAccount = agent.Account{User: "app", Password: password}

var accessCases = []accessCase{
	{name: "open", accounts: []agent.Account{{}, tutorialAccount}, stored: "off"},
	{name: "accounts", auth: true, passwordFile: true, accounts: []agent.Account{appAccount}, stored: "on"},
	{name: "permissive", passwordFile: true, accounts: []agent.Account{{}, tutorialAccount, appAccount}, stored: "off"},
}

// A rolling upgrade without a changed setting cuts off no application of another host, and stores who needs a login.
// That outlasts a restart and a replaced member without the setting. A subtest is named CASE/SDK.
func TestAccessUpgrade(t *testing.T) {
	needRunner(t)
	previous := filepath.Join(t.TempDir(), "previous")
	build := exec.CommandContext(t.Context(), "../../../../scripts/build-baseline.sh", previous)
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the baseline: %v\n%s", err, output)
	}
	for _, c := range accessCases {
		t.Run(c.name, func(t *testing.T) {
			u := &accessUpgrade{t: t, accessCase: c, hosts: newHosts(t)}
			inLockstep(t, remoteSDKs, u.join, func(all *lockstep[*busySDK]) { u.run(previous, all) })
		})
	}
}

type accessUpgrade struct {
	accessCase
	*hosts
	t *testing.T
}

func (u *accessUpgrade) run(previous string, all *lockstep[*busySDK]) {
	u.found(previous)
	var services []string
	all.each(func(k *busySDK) { k.start(u.hosts, u.accounts) })
	all.inTurn(func(k *busySDK) {
		for _, a := range k.applications {
			services = append(services, a.name)
		}
	})
	stopWatching := u.watchInstances(services)
	defer stopWatching()
	all.each((*busySDK).keepCalling)

	leader := u.Leader()
	for _, n := range slices.Insert(u.Others(leader), 1, leader) { // so that each version may lead the other
		u.t.Log("upgrade", n.ID)
		n.Command[0] = rollcallBinary
		u.restart(u.t, n)
		time.Sleep(stepPause)
		all.each((*busySDK).recovers)
	}
	if !u.passwordFile {
		u.Until("the first password", func() bool { return len(u.printedPasswords()) > 0 })
		u.LogIn(u.printedPasswords()[0])
	}
	u.checkDecision()
	decided := time.Now()

	for _, n := range u.Nodes() {
		u.t.Log("restart without a setting", n.ID)
		n.Command = []string{rollcallBinary}
		u.restart(u.t, n)
		time.Sleep(stepPause)
		all.each((*busySDK).recovers)
	}
	u.checkDecision()
	u.replace(u.Nodes()[0])
	u.checkDecision()

	time.Sleep(missedBeats - time.Since(decided))
	stopWatching()
	all.each((*busySDK).finish)
	want := 1
	if u.passwordFile {
		want = 0
	}
	if printed := len(u.printedPasswords()); printed != want {
		u.t.Errorf("the password of admin was printed %d times, want %d", printed, want)
	}
}

// found starts the earlier release, and makes the appAccount if the cluster has accounts.
func (u *accessUpgrade) found(previous string) {
	command := []string{previous}
	if u.auth {
		command = append(command, "--auth")
	}
	if u.passwordFile {
		command = append(command, u.AdminFlag())
	}
	for _, n := range u.Nodes() {
		n.Command = slices.Clone(command)
	}
	u.startAll(u.t)
	if !u.passwordFile {
		return
	}
	admin := url.Values{"username": {"admin"}, "password": {nodes.AdminPassword}}
	u.Until("the account admin", func() bool {
		a, _ := u.Nodes()[0].Send(u.t.Context(), http.MethodPost, "/nacos/v1/auth/login", admin)
		return a.Status == http.StatusOK && strings.Contains(a.Body, `"globalAdmin":true`)
	})
	u.typeOnNode(u.t, "rollcall accounts create app; rollcall accounts bind app apps; rollcall accounts grant apps 'public:*:*' rw",
		password, "ROLLCALL_USER=admin", "ROLLCALL_PASSWORD="+nodes.AdminPassword)
}

// replace puts a machine with an empty disk in a member's place.
func (u *accessUpgrade) replace(n *nodes.Node) {
	u.t.Log("replace", n.ID)
	u.stop(u.t, n)
	n.Wipe()
	n.Start()
	u.WaitReady(n)
}

func (u *accessUpgrade) printedPasswords() (passwords []string) {
	for _, n := range u.Nodes() {
		for _, found := range firstPasswordLine.FindAllStringSubmatch(n.Log(), -1) {
			passwords = append(passwords, found[1])
		}
	}
	return passwords
}

// checkDecision waits until each node has the stored decision, and then tries what it allows.
func (u *accessUpgrade) checkDecision() {
	u.t.Helper()
	for _, n := range u.Nodes() {
		eventually(u.t, hostsPatience, func() error { return u.hasDecision(n) })
		if open := n.Keys("any") != nil; open == u.auth {
			u.t.Errorf("%s serves a list without a login: %t", n.ID, open)
		}
		a, err := n.Native(u.t.Context(), http.MethodGet, "/backup", "")
		if err != nil || a.Status != http.StatusUnauthorized {
			u.t.Errorf("a backup from %s without a login: %d %v, want 401", n.ID, a.Status, err)
		}
		_, err = n.Backup(u.t.Context())
		must(u.t, err)
	}
}

func (u *accessUpgrade) hasDecision(n *nodes.Node) error {
	var status struct{ FeatureLevel int }
	if err := u.get(n, "/status", &status); err != nil {
		return err
	}
	if status.FeatureLevel < decisionLevel {
		return fmt.Errorf("%s is at feature level %d", n.ID, status.FeatureLevel)
	}
	var diagnostics struct {
		Nodes []struct{ ID, AuthMode, AuthStored string }
	}
	if err := u.get(n, "/diagnostics", &diagnostics); err != nil {
		return err
	}
	for _, d := range diagnostics.Nodes {
		if d.ID == n.ID && d.AuthMode == u.stored && d.AuthStored == u.stored {
			return nil
		}
	}
	return fmt.Errorf("%s reports %+v, want the mode %s", n.ID, diagnostics.Nodes, u.stored)
}

func (u *accessUpgrade) get(n *nodes.Node, route string, into any) error {
	a, err := n.Administer(u.t.Context(), http.MethodGet, route, "")
	if err != nil {
		return err
	}
	if a.Status != http.StatusOK {
		return fmt.Errorf("%s of %s: %d %s", route, n.ID, a.Status, a.Body)
	}
	return json.Unmarshal([]byte(a.Body), into)
}

// watchInstances fails the test if a node lists one of the services without its healthy instance, or refuses the list.
// The result ends the watch, and may be called again.
func (u *accessUpgrade) watchInstances(services []string) (stop func()) {
	for _, n := range u.Nodes() {
		for _, service := range services {
			u.Until(service+" on "+n.ID, func() bool {
				served, err := u.listsInstance(n, service)
				return served && err == nil
			})
		}
	}
	lists := 0
	stopRounds := repeat(u.t, func(context.Context) error {
		for _, n := range u.Nodes() {
			for _, service := range services {
				served, err := u.listsInstance(n, service)
				if err != nil {
					return err
				}
				if served {
					lists++
				}
			}
		}
		return nil
	})
	return sync.OnceFunc(func() {
		stopRounds()
		u.t.Logf("%d lists of %d instances were checked", lists, len(services))
		if lists == 0 {
			u.t.Error("no node has served a list")
		}
	})
}

// listsInstance reports whether a node serves now. If so, the error says what is wrong with its list.
func (u *accessUpgrade) listsInstance(n *nodes.Node, service string) (served bool, err error) {
	query := url.Values{"serviceName": {service}}
	if u.auth {
		query.Set("username", appAccount.User)
		query.Set("password", appAccount.Password)
	}
	a, err := n.Do(http.MethodGet, "/instance/list", query)
	if err != nil || a.Status == http.StatusServiceUnavailable {
		return false, nil
	}
	var list struct{ Hosts []nodes.Host }
	err = json.Unmarshal([]byte(a.Body), &list)
	if err != nil || len(list.Hosts) != 1 || !list.Hosts[0].Healthy {
		return true, fmt.Errorf("list of %s on %s: %d %s", service, n.ID, a.Status, a.Body)
	}
	return true, nil
}

// busySDK has an application for each account of a case, which calls all the time.
type busySDK struct {
	t            *testing.T
	name, home   string
	program      *agent.Agent
	applications []*application
	rounds       int
	unconnected  int          // calls that failed with a lostConnection
	cleanRounds  atomic.Int64 // those in which no call failed
	stopCalling  func()
}

func (u *accessUpgrade) join(t *testing.T, sdk string) *busySDK {
	home := filepath.Join(newDir(t, sdk), "home")
	return &busySDK{t: t, name: sdk, home: home, program: u.startSDK(t, sdk, home)}
}

func (k *busySDK) start(h *hosts, accounts []agent.Account) {
	for _, as := range accounts {
		name := strings.TrimSuffix(k.name+"-"+as.User, "-")
		k.applications = append(k.applications, h.startApplication(k.t, k.program, name, as, savedContent))
	}
}

func (k *busySDK) keepCalling() {
	k.stopCalling = repeat(k.t, func(ctx context.Context) error {
		k.rounds++
		before := k.unconnected
		for _, a := range k.applications {
			err := a.callAll(ctx, k.rounds)
			switch {
			case err == nil:
			case k.hadNoConnection(err):
				k.unconnected++
			default:
				return err
			}
		}
		if k.unconnected == before {
			k.cleanRounds.Add(1)
		}
		return nil
	})
	k.t.Cleanup(k.stopCalling)
}

// recovers waits for a round in which every call succeeds, so that no SDK stays without a connection from one restart to the next.
func (k *busySDK) recovers() {
	before := k.cleanRounds.Load()
	eventually(k.t, hostsPatience, func() error {
		if k.cleanRounds.Load() == before {
			return fmt.Errorf("%s has had no round without a failed call since the restart", k.name)
		}
		return nil
	})
}

// hadNoConnection reports whether the call that has just failed is a gRPC call that reached no serving node.
func (k *busySDK) hadNoConnection(err error) bool {
	if !slices.Contains(grpcSDKs, k.name) {
		return false
	}
	cause := err.Error()
	if strings.Contains(cause, "config-publish") && strings.HasSuffix(cause, ": refused") {
		// Java returns false, and has the cause only in its log. Without one, the failure stands.
		log, _ := os.ReadFile(k.home + ".err")
		_, rest, _ := strings.CutLast(string(log), "[publish-single]")
		cause, _, _ = strings.Cut(rest, "\n")
	}
	return lostConnection.MatchString(cause)
}

// callAll makes one call of each kind. Its writes go to other names, so that they cannot bring a lost instance back.
func (a *application) callAll(ctx context.Context, round int) error {
	if err := a.findsItself(ctx); err != nil {
		return err
	}
	if err := a.reads(ctx, savedContent); err != nil {
		return err
	}
	if _, err := a.naming.Register(ctx, defaultGroup, "other-"+a.name, applicationInstance); err != nil {
		return err
	}
	return a.configs.Publish(ctx, "other-"+a.name, fmt.Sprint("round ", round))
}

func (k *busySDK) finish() {
	k.stopCalling()
	k.t.Logf("%s: %d rounds of calls by each of %d applications; %d calls had no connection", k.name, k.rounds, len(k.applications), k.unconnected)
	ctx, cancel := context.WithTimeout(k.t.Context(), hostsPatience)
	defer cancel()
	for _, a := range k.applications {
		patiently(k.t, func() error { return a.callAll(ctx, k.rounds+1) })
		a.hearsOfAChange(k.t, "after the upgrade")
	}
}

// repeat runs rounds in the background, and fails the test with each error. The result ends them after the present one.
func repeat(t *testing.T, round func(context.Context) error) (stop func()) {
	stopping := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		for {
			ctx, cancel := context.WithTimeout(t.Context(), hostsPatience)
			if err := round(ctx); err != nil && t.Context().Err() == nil {
				t.Errorf("%s: %v", time.Now().Format(time.StampMilli), err)
			}
			cancel()
			select {
			case <-stopping:
				return
			case <-time.After(callPause):
			}
		}
	})
	return sync.OnceFunc(func() {
		close(stopping)
		running.Wait()
	})
}
