package releases

import (
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

const (
	httpPort = 18848
	grpcPort = httpPort + 1000
	// snapshotEntries is more than a namespace of storedData takes, so that the second one stays in the log.
	snapshotEntries = 150
)

// processes are the nodes of a release. All their files are in dir, and they know them by relative paths only.
type processes struct {
	t       *testing.T
	binary  string
	dir     string
	size    size
	client  *http.Client
	running []*exec.Cmd
}

func newProcesses(t *testing.T, binary string, s size) *processes {
	p := &processes{t: t, binary: binary, dir: t.TempDir(), size: s}
	p.client = &http.Client{Timeout: wait.Patience, Transport: &http.Transport{DisableKeepAlives: true}}
	must(t, os.WriteFile(filepath.Join(p.dir, "secret"), []byte("a secret for tests only"), 0o600))
	t.Cleanup(p.kill)
	return p
}

func nodeID(index int) string { return "n" + strconv.Itoa(index+1) }

func nodeAddress(index int, port uint16) string {
	return netip.AddrPortFrom(cluster.StoredPeer(index).Addr(), port).String()
}

func nodeURL(index int) string { return "http://" + nodeAddress(index, httpPort) }

// command keeps the caller's settings and saved contexts from the binary.
func (p *processes) command(args ...string) *exec.Cmd {
	cmd := exec.Command(p.binary, args...)
	cmd.Dir = p.dir
	cmd.Env = []string{"HOME=" + p.dir, "TZ=UTC"}
	return cmd
}

func (p *processes) flags(index int) []string {
	flags := []string{
		"--auth",
		"--node-id=" + nodeID(index),
		"--data-dir=data/" + nodeID(index),
		"--http-addr=" + nodeAddress(index, httpPort),
		"--peer-addr=" + cluster.StoredPeer(index).String(),
		"--push-addr=" + nodeAddress(index, 0),
		"--snapshot-entries=" + strconv.Itoa(snapshotEntries),
		"--snapshot-interval=200ms",
		"--trailing-logs=10",    // the log alone must not be enough
		"--election-timeout=2s", // a busy machine must not change the leader
	}
	if p.size == one {
		return flags
	}
	var peers []string
	for other := range int(p.size) {
		peers = append(peers, cluster.StoredPeer(other).String())
	}
	return append(flags, "--bootstrap-expect=3", "--cluster-secret-file=secret", "--join="+strings.Join(peers, ","))
}

// start starts all nodes and waits until they are ready.
func (p *processes) start() {
	output, err := os.OpenFile(filepath.Join(p.dir, "output"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	must(p.t, err)
	defer output.Close()
	for index := range int(p.size) {
		p.checkPortsAreFree(index)
		cmd := p.command(append([]string{"serve"}, p.flags(index)...)...)
		cmd.Env = append(cmd.Env, "ROLLCALL_V1_COMPAT="+v1Compat) // a release without the flag ignores the variable
		cmd.Stdout = output
		cmd.Stderr = output
		must(p.t, cmd.Start())
		p.running = append(p.running, cmd)
	}
	for index := range int(p.size) {
		p.until(nodeID(index)+" ready", func() bool {
			a, err := ask(p.client, nodeURL(index), nil, "", "/nacos/v1/console/health/readiness")
			return err == nil && a.status == http.StatusOK
		})
	}
}

// checkPortsAreFree keeps the writes from reaching somebody else's node.
func (p *processes) checkPortsAreFree(index int) {
	for _, port := range []uint16{httpPort, grpcPort, cluster.StoredPeer(index).Port()} {
		listener, err := net.Listen("tcp", nodeAddress(index, port))
		must(p.t, err)
		must(p.t, listener.Close())
	}
}

func (p *processes) until(what string, cond func() bool) {
	p.t.Helper()
	wait.Until(p.t, what, cond, p.output)
}

// output is what all nodes have printed.
func (p *processes) output() string {
	text, err := os.ReadFile(filepath.Join(p.dir, "output"))
	must(p.t, err)
	return string(text)
}

// kill ends all nodes at once.
func (p *processes) kill() {
	for _, cmd := range p.running {
		_ = cmd.Process.Kill() // it fails only if the node has ended
	}
	for _, cmd := range p.running {
		_ = cmd.Wait() // it reports the signal
	}
	p.running = nil
}

// stop ends all nodes cleanly.
func (p *processes) stop() {
	for _, cmd := range p.running {
		must(p.t, cmd.Process.Signal(syscall.SIGTERM))
	}
	for _, cmd := range p.running {
		err := cmd.Wait()
		if err != nil {
			p.t.Fatalf("a clean stop: %v\n%s", err, p.output())
		}
	}
	p.running = nil
}

// snapshots names the finished snapshots of the nodes whose ids match a pattern.
func (p *processes) snapshots(ids string) []string {
	pattern := filepath.Join(p.dir, "data", ids, "snapshots", "*[0-9]")
	found, err := filepath.Glob(pattern)
	must(p.t, err)
	return found
}

// copyData copies the data directories of the ended nodes.
func (p *processes) copyData(to string) {
	must(p.t, os.CopyFS(to, os.DirFS(filepath.Join(p.dir, "data"))))
}
