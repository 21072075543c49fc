package proofs

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/netns"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// hostsPatience bounds each wait of an application. No check is about speed.
const hostsPatience = 2 * time.Minute

// applicationHost is the number of the host after those of the three nodes.
const applicationHost = 3

// remoteSDKs are the Java, Go and Python SDKs of both protocols.
var remoteSDKs = []string{"java-1", "java-2", "java-3", "go-v1", "go-v2", "py-1", "py-2", "py-3"}

// tutorialAccount is what many applications send to a Nacos that asks for no login.
var tutorialAccount = agent.Account{User: "nacos", Password: "nacos"}

// hosts are three nodes and a machine for applications, each in a network namespace. The nodes have the default ports.
// The test's own requests come from yet another address.
type hosts struct {
	*nodes.Cluster
	network *netns.Network
}

// newHosts starts no node.
func newHosts(t *testing.T) *hosts {
	t.Helper()
	needRunner(t)
	network := netns.New(t, applicationHost+1)
	// No call is repeated here, so a busy machine must not cause an election.
	c := nodes.NewAt(t, network, rollcallBinary, applicationHost, "--http-addr=:8848", "--election-timeout=3s")
	for _, n := range c.Nodes() {
		n.HTTP = n.ID + ":8848"
		n.Command = []string{rollcallBinary}
	}
	return &hosts{Cluster: c, network: network}
}

// servers is the list of nodes that an SDK takes.
func (h *hosts) servers() string {
	var servers []string
	for _, n := range h.Nodes() {
		servers = append(servers, n.HTTP)
	}
	return strings.Join(servers, ",")
}

// startAll starts the nodes with these variables, and returns when each serves configurations.
func (h *hosts) startAll(t *testing.T, env ...string) {
	t.Helper()
	for _, n := range h.Nodes() {
		n.Env = env
		n.Start()
	}
	h.WaitReady(h.Nodes()...)
	for _, n := range h.Nodes() {
		// A new cluster is ready just before it has its feature level.
		h.Until("a response about configurations from "+n.ID, func() bool {
			a, _ := n.Send(t.Context(), http.MethodGet, "/nacos/v1/cs/configs", map[string][]string{"dataId": {"none"}, "group": {"none"}})
			return a.Status == http.StatusNotFound || a.Status == http.StatusForbidden
		})
	}
}

func (h *hosts) stop(t *testing.T, n *nodes.Node) {
	t.Helper()
	n.Signal(syscall.SIGTERM)
	if code := n.Exit(wait.Patience); code != 0 {
		t.Fatalf("%s exits with %d on SIGTERM", n.ID, code)
	}
}

// restart returns when the node is ready again.
func (h *hosts) restart(t *testing.T, n *nodes.Node) {
	t.Helper()
	h.stop(t, n)
	n.Start()
	h.WaitReady(n)
}

// typeOnNode runs a line in a shell on the first node's host, where `rollcall` is that node's binary.
func (h *hosts) typeOnNode(t *testing.T, line, input string, env ...string) {
	t.Helper()
	home := t.TempDir()
	must(t, os.Symlink(h.Nodes()[0].Command[0], filepath.Join(home, "rollcall")))
	program, args := h.network.Command(0, "sh", []string{"-ec", line})
	command := exec.CommandContext(t.Context(), program, args...)
	command.Env = append([]string{"HOME=" + home, "PATH=" + home + ":" + os.Getenv("PATH")}, env...)
	command.Stdin = strings.NewReader(input)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, output)
	}
}

// startSDK starts the agent of an SDK on the applications' host.
func (h *hosts) startSDK(t *testing.T, sdk, home string) *agent.Agent {
	t.Helper()
	program, args := h.network.Command(applicationHost, commandOf(t, sdk), nil)
	return startAgent(t, sdk, strings.Join(slices.Insert(args, 0, program), " "), home)
}

// application has both clients of an SDK. Its name is also that of its service and of its configuration.
type application struct {
	name    string
	naming  *agent.Client
	configs *agent.Configs
	feed    *agent.Feed
}

// applicationInstance is what an application registers.
var applicationInstance = agent.Host{IP: "10.1.0.1", Port: 8080, Weight: 1, Healthy: true, Ephemeral: true}

// startApplication registers an instance, and publishes, reads and listens to a configuration. Each call must succeed.
func (h *hosts) startApplication(t *testing.T, program *agent.Agent, name string, as agent.Account, content string) *application {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), hostsPatience)
	defer cancel()
	a := &application{name: name}
	var err error
	program.AwaitConnection = program.Has("swap") // as only the gRPC SDKs have
	a.naming, err = program.OpenAs(ctx, name+"-naming", h.servers(), as)
	must(t, err)
	a.configs, err = program.OpenConfigs(ctx, name, h.servers(), "", as)
	must(t, err)
	if program.Has("supervise") {
		_, err = a.naming.Supervise(ctx)
		must(t, err)
		_, err = a.configs.Supervise(ctx)
		must(t, err)
	}
	_, err = a.naming.Register(ctx, defaultGroup, name, applicationInstance)
	must(t, err)
	// No SDK but Java says in another way that it has connected.
	patiently(t, func() error {
		_, err := a.configs.Read(ctx, name)
		return err
	})
	must(t, a.configs.Publish(ctx, name, content))
	patiently(t, func() error { return a.reads(ctx, content) })
	patiently(t, func() error { return a.findsItself(ctx) })
	a.feed, err = a.configs.Listen(ctx, name)
	must(t, err)
	return a
}

func (a *application) reads(ctx context.Context, want string) error {
	got, err := a.configs.Read(ctx, a.name)
	if err == nil && got != want {
		return fmt.Errorf("read %s: %q, want %q", a.name, got, want)
	}
	return err
}

func (a *application) findsItself(ctx context.Context) error {
	listed, err := a.naming.Query(ctx, defaultGroup, a.name)
	if err != nil {
		return err
	}
	if len(listed) != 1 || !listed[0].Healthy {
		return fmt.Errorf("the list of %s is %+v, want one healthy instance", a.name, listed)
	}
	return nil
}

// hearsOfAChange publishes a content, and waits for the listener's callback.
func (a *application) hearsOfAChange(t *testing.T, content string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), hostsPatience)
	defer cancel()
	heard := a.feed.Len()
	must(t, a.configs.Publish(ctx, a.name, content))
	_, err := a.feed.Await(ctx, heard, func(l agent.Line) bool { return l.Content == content })
	must(t, err)
}

// patiently is eventually for an SDK's calls, which keeps within its own limit of five equal requests a second.
func patiently(t *testing.T, check func() error) {
	t.Helper()
	eventually(t, hostsPatience, func() error {
		err := check()
		if err != nil {
			time.Sleep(300 * time.Millisecond)
		}
		return err
	})
}
