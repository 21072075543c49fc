//go:build powercut

package powercut

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// The real binary serves a client, and its answers on the socket are the acknowledgements. On every
// disk image a new process must start, take a write and list what the client was promised.
func TestNode_ServesEveryAcknowledgedWrite(t *testing.T) {
	binary, err := nodes.Build(t.TempDir())
	must(t, err)
	r := newRecording(t)
	h := &history{t: t, r: r, node: node{binary, filepath.Join(r.root, dataDir), freeport.FreeAddress(t)}}
	h.record()
	ops := r.ops(t, func(output string) bool {
		return strings.HasPrefix(output, "HTTP/1.1 200") &&
			(strings.HasSuffix(output, "\r\n\r\nok") || strings.Contains(output, `"keptAccounts"`))
	})
	acks := slices.DeleteFunc(slices.Clone(ops), func(op Op) bool { return op.Kind != Output })
	if len(acks) != len(h.lists)-1 {
		t.Fatalf("the recording has %d acknowledgements, the client had %d", len(acks), len(h.lists)-1)
	}
	check := h.checker()
	if check.everyCut(t, ops); !t.Failed() {
		check.noticesWithout(t, ops, dataDir+"/wal/*")
	}
}

// history is the recorded life of one node.
type history struct {
	t    *testing.T
	r    recording
	node node
	// lists are the registered ports after each number of acknowledgements.
	lists [][]int
	// recovery is the number of acknowledgements at which members recover ran.
	recovery int
}

func (h *history) record() {
	h.lists = [][]int{nil}
	h.serve(syscall.SIGKILL, h.write)
	h.serve(syscall.SIGTERM, h.write, h.backUpAndRestore, h.write)
	h.r.run(h.t, h.node.binary, "store", "convert", h.node.dir, "bolt")
	h.serve(syscall.SIGKILL, h.write, h.backUpAndRestore, h.write)
	h.recovery = len(h.lists) - 1
	h.r.run(h.t, h.node.recover()...)
	h.serve(syscall.SIGTERM, h.write)
}

func (h *history) serve(end os.Signal, work ...func()) {
	cmd := h.r.command(h.t, h.node.serve("--snapshot-entries=8", "--snapshot-interval=50ms", "--trailing-logs=2")...)
	cmd.Stderr = io.Discard
	must(h.t, cmd.Start())
	for _, do := range work {
		do()
	}
	must(h.t, cmd.Process.Signal(end))
	_ = cmd.Wait() // reports the signal
}

// write registers three instances and deregisters the oldest.
func (h *history) write() {
	ports := h.lists[len(h.lists)-1]
	for range 3 {
		must(h.t, h.node.change(http.MethodPost, "orders", len(h.lists)))
		ports = slices.Concat(ports, []int{len(h.lists)})
		h.lists = append(h.lists, ports)
	}
	must(h.t, h.node.change(http.MethodDelete, "orders", ports[0]))
	h.lists = append(h.lists, ports[1:])
}

func (h *history) backUpAndRestore() {
	file, saved := filepath.Join(h.t.TempDir(), "backup"), h.lists[len(h.lists)-1]
	must(h.t, execute(h.node.binary, "backup", "save", file, "--addr", h.node.addr))
	h.write()
	must(h.t, execute(h.node.binary, "backup", "restore", file, "-y", "--exact", "--undo-file", file+".undo", "--addr", h.node.addr))
	h.lists = append(h.lists, saved)
}

func (h *history) checker() checker {
	addrs := make(chan string, parallel)
	for range parallel {
		addrs <- freeport.FreeAddress(h.t)
	}
	return func(dir string, acknowledged int) error {
		n := node{h.node.binary, dir, <-addrs}
		defer func() { addrs <- n.addr }()
		if acknowledged == h.recovery { // the runbook repeats an interrupted recovery
			if err := execute(n.recover()...); err != nil {
				return err
			}
		}
		got, err := n.startAndList()
		before, after := h.lists[acknowledged], h.lists[min(acknowledged+1, len(h.lists)-1)]
		if err == nil && !slices.Equal(got, before) && !slices.Equal(got, after) {
			return fmt.Errorf("the node lists %v, want %v or %v", got, before, after)
		}
		return err
	}
}

type node struct{ binary, dir, addr string }

func (n node) serve(more ...string) []string {
	return append([]string{
		n.binary, "serve", "--data-dir", n.dir, "--http-addr", n.addr, "--grpc-addr=off", "--election-timeout=20ms",
	}, more...)
}

func (n node) recover() []string {
	return []string{n.binary, "members", "recover", "--yes", "--data-dir", n.dir}
}

func (n node) startAndList() (ports []int, err error) {
	var log bytes.Buffer
	cmd := exec.Command(n.binary, n.serve()[1:]...)
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	if err = n.change(http.MethodPost, "afterwards", 1); err == nil {
		ports, err = n.list()
	}
	if ended := errors.Join(cmd.Process.Kill(), cmd.Wait()); err != nil {
		return nil, fmt.Errorf("%w; the node: %v\n%s", err, ended, &log)
	}
	return ports, nil
}

// change repeats a write until the node acknowledges it.
func (n node) change(method, service string, port int) error {
	query := fmt.Sprintf("?serviceName=%s&ip=127.0.0.1&port=%d&ephemeral=false", service, port)
	deadline := time.Now().Add(wait.Patience)
	for tick := time.Tick(20 * time.Millisecond); ; <-tick {
		if _, err := n.call(method, query); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func (n node) list() (ports []int, err error) {
	var list struct{ Hosts []struct{ Port int } }
	body, err := n.call(http.MethodGet, "/list?serviceName=orders")
	if err == nil {
		err = json.Unmarshal(body, &list)
	}
	for _, host := range list.Hosts {
		ports = append(ports, host.Port)
	}
	slices.Sort(ports)
	return ports, err
}

func (n node) call(method, rest string) ([]byte, error) {
	return harness.Fetch(context.Background(), &http.Client{Timeout: wait.Patience}, method, "http://"+n.addr+nodes.NS+"/instance"+rest, "")
}

func execute(line ...string) error {
	if out, err := exec.Command(line[0], line[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%v: %w\n%s", line, err, out)
	}
	return nil
}
