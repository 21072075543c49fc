package sdkmodel

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// The addresses of three nodes. One that is not served refuses connections.
var addrs = []string{"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"}

var instance = Instance{IP: "127.0.0.1", Port: 80}

// journal is what nodes and a client saw, with the time of each event.
type journal struct {
	began time.Time

	mu     sync.Mutex
	events []string
}

func newJournal() *journal { return &journal{began: time.Now()} }

func (j *journal) note(event string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.events = append(j.events, fmt.Sprintf("%s %s", time.Since(j.began), event))
}

// drop forgets the events that contain one of the words; "" is in all.
func (j *journal) drop(words ...string) {
	synctest.Wait() // for the events of this instant
	j.mu.Lock()
	defer j.mu.Unlock()
	j.events = slices.DeleteFunc(j.events, func(e string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(e, word) })
	})
}

// expect compares the events since it was last called.
func (j *journal) expect(t *testing.T, want string) {
	t.Helper()
	j.mu.Lock()
	defer j.mu.Unlock()
	if got := strings.Join(j.events, ", "); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	j.events = nil
}

func (j *journal) Listed(string, []byte) { j.note("list") }

func (j *journal) Failed(step Step, _ error) {
	if step == Connecting {
		j.note("attempt")
	}
}

// node notes the calls that it gets, but for server checks.
type node struct {
	*grpc.Server
	journal *journal
	// responses replace the successful one, by the type of call. Nil is no response.
	responses sync.Map
	// delays hold a response back, by the type of call.
	delays sync.Map
	// stream is that of the last connection. Acknowledgements on it are noted.
	stream atomic.Pointer[payload.Stream]
}

func serve(t *testing.T, addr string, j *journal) *node {
	l, err := sockets.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	n := &node{Server: grpc.NewServer(grpc.ForceServerCodecV2(payload.Codec{})), journal: j}
	n.register()
	var serving sync.WaitGroup
	serving.Go(func() { _ = n.Serve(l) })
	t.Cleanup(func() { n.Stop(); serving.Wait() })
	return n
}

func (n *node) respond(kind string, p *payload.Payload) { n.responses.Store(kind+"Request", p) }

func (n *node) Request(ctx context.Context, p *payload.Payload) *payload.Payload {
	if p.Type != "ServerCheckRequest" {
		event := strings.TrimSuffix(p.Type, "Request")
		if bytes.Contains(p.Body, []byte("deregisterInstance")) {
			event = "Deregister"
		}
		n.journal.note(event)
	}
	if d, found := n.delays.Load(p.Type); found {
		time.Sleep(d.(time.Duration))
	}
	if set, found := n.responses.Load(p.Type); found {
		if response := set.(*payload.Payload); response != nil {
			return response
		}
		<-ctx.Done()
	}
	return &payload.Payload{Type: "Response", Body: fmt.Appendf(nil, `{"resultCode":200,"content":"a=1","serviceInfo":{"hosts":[{}],"lastRefTime":%d}}`, time.Now().UnixMilli())}
}

func (n *node) Stream(s payload.Stream) error {
	n.stream.Store(&s)
	for {
		p, err := s.Recv()
		if err != nil {
			return nil
		}
		if strings.HasSuffix(p.Type, "Response") {
			n.journal.note(p.Type)
		}
	}
}

// push waits for the client's set-up, and afterwards for all that the client does at once.
func (n *node) push(kind, body string) {
	synctest.Wait()
	_ = (*n.stream.Load()).Send(&payload.Payload{Type: kind + "Request", Body: []byte(body)}) // the journal shows a failure
	synctest.Wait()
}

func success(fields string) *payload.Payload {
	return &payload.Payload{Type: "Response", Body: fmt.Appendf(nil, `{"resultCode":200,%s}`, fields)}
}

func failure(kind string, code int) *payload.Payload {
	return &payload.Payload{Type: kind, Body: fmt.Appendf(nil, `{"resultCode":500,"errorCode":%d}`, code)}
}
