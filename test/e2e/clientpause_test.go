package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// pausable is the socket of a client that can be stopped: while it is, nothing is written and what
// arrives is not handled, although the kernel acknowledges it.
type pausable struct {
	net.Conn
	running sync.RWMutex
}

func (p *pausable) Read(b []byte) (int, error) {
	n, err := p.Conn.Read(b)
	p.running.RLock()
	defer p.running.RUnlock()
	return n, err
}

func (p *pausable) Write(b []byte) (int, error) {
	p.running.RLock()
	defer p.running.RUnlock()
	return p.Conn.Write(b)
}

// pausableProvider registers an instance in a service over a connection of its own.
func pausableProvider(t *testing.T, address, service string) *pausable {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	socket := &pausable{Conn: conn}
	client := grpcclient.Open(t, address, nil, grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) { return socket, nil }))
	client.SetUp(grpcclient.GoSetup)
	client.Register(service, ownedIP)
	return socket
}

func TestClientPause_OfTenSecondsRemovesNothingAndADeadHostLeaves(t *testing.T) {
	t.Parallel()
	n := startWithGRPC(t, 1).Leader()
	watcher := subscribe(t, n)
	var pauses sync.WaitGroup
	defer pauses.Wait()
	// The node pings after 10 s of silence and asks after 15 s: the worst pauses begin just before.
	starts := []time.Duration{0, 5 * time.Second, 9800 * time.Millisecond, 14800 * time.Millisecond}
	for i, start := range starts {
		socket := pausableProvider(t, n.GRPC, fmt.Sprint("paused", i))
		watcher.take(watcher.client.Subscribe(fmt.Sprint("paused", i), ""))
		pauses.Go(func() {
			pass(start)
			socket.running.Lock()
			defer socket.running.Unlock()
			pass(10 * time.Second)
		})
	}
	dead := pausableProvider(t, n.GRPC, "dead")
	watcher.take(watcher.client.Subscribe("dead", ""))
	dead.running.Lock()
	defer dead.running.Unlock()

	wait.Within(t, 30*time.Second, "the dead host's instance gone", func() bool { return watcher.list("dead") == "" })
	pauses.Wait()
	for i := range starts {
		watcher.wantHistory(fmt.Sprint("paused", i), plain)
	}
}

func TestClientPause_LimitIsASetting(t *testing.T) {
	t.Parallel()
	n := startWithGRPC(t, 1, "--client-pause-limit", "1s").Leader()
	dead := pausableProvider(t, n.GRPC, "dead")
	watcher := subscribe(t, n, "dead")
	dead.running.Lock()
	defer dead.running.Unlock()
	wait.Within(t, 20*time.Second, "the instance gone before the default allows", func() bool { return watcher.list("dead") == "" })
}

// While the nodes are paused, clients give up on their calls and connections and make new ones.
func TestPauseOfAllNodes_ShortensNoListAndRevivesNothing(t *testing.T) {
	t.Parallel()
	c := startWithGRPC(t, 3)
	n := c.Followers()[0]
	moves, givesUp := grpcclient.Dial(t, n.GRPC), grpcclient.Dial(t, n.GRPC)
	moves.Register("moves", ownedIP)
	watcher := subscribe(t, n, "moves", "abandoned")
	for _, n := range c.Nodes() {
		n.Signal(syscall.SIGSTOP)
	}
	body, _ := json.Marshal(grpcclient.InstanceBody("abandoned", "registerInstance", ownedIP, 8080))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer time.AfterFunc(3*time.Second, cancel).Stop()
	if _, err := givesUp.API.Request(ctx, &payload.Payload{Type: "InstanceRequest", Body: body}); err == nil {
		t.Fatal("a paused node responded")
	}
	moves.Close()
	for _, n := range c.Nodes() {
		n.Signal(syscall.SIGCONT)
	}

	// A write that reaches the consumer shows that the cluster has dealt with its backlog.
	watcher.take(watcher.client.Subscribe("later", ""))
	givesUp.Register("later", ownedIP)
	watcher.await("later", plain)
	moves = grpcclient.Dial(t, c.Leader().GRPC)
	moves.Register("moves", ownedIP)
	watcher.wantHistory("moves", plain)
	watcher.wantHistory("abandoned", "")
	moves.Deregister("moves", ownedIP)
	watcher.await("moves", "")
}

// A poll that waited in the socket of a paused node must not get the list from before the pause.
func TestPausedNode_RespondsWithTheCurrentList(t *testing.T) {
	t.Parallel()
	c := startWithGRPC(t, 3, unhurried...)
	leader, paused := c.Leader(), c.Followers()[0]
	instances := block("orders", ownedIP, 1, 50, nodes.Instance{})
	leader.MustRegister(instances[0])
	c.Until("the first instance", func() bool { return len(paused.Keys("orders")) == 1 })
	paused.Signal(syscall.SIGSTOP)
	leader.MustRegister(instances[1:]...)
	pass(3 * time.Second)
	defer time.AfterFunc(200*time.Millisecond, func() { paused.Signal(syscall.SIGCONT) }).Stop()
	list := call(t, paused, java14, http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=orders")
	if got := strings.Count(list, `"instanceId"`); got != len(instances) {
		t.Errorf("%d of %d instances are listed", got, len(instances))
	}
}
