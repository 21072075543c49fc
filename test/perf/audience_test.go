package perf

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/mem"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/grpcapi/transport"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const (
	// plainSetup names the client that nodes send no gzip: grpc-go always offers it here.
	plainSetup = `{"clientVersion":"rollcall-bench"}`
	// skimmed is how much of each end of a message a subscriber reads.
	skimmed = 512
	// receiveWindow is that of the Java SDK.
	receiveWindow = 1 << 20
	// finalWithin bounds the wait for the last list.
	finalWithin = 20 * time.Second
)

// audience is the gRPC subscribers of one service. They receive whole lists but read only the
// ends: parsing would take the cores from the nodes.
type audience struct {
	lists, wire, dropped atomic.Int64
	gunzip               sharedGunzip

	mu   sync.Mutex
	held []heldList // by subscriber
}

// heldList is the last instance of the list that a subscriber holds, and since when it is that.
type heldList struct {
	lastIP string
	since  time.Time
}

// subscribeAll connects subscribers, spread over the nodes, until the benchmark ends.
func subscribeAll(b *testing.B, to []*nodes.Node, service string, count int, compressed bool) *audience {
	a := &audience{held: make([]heldList, count), gunzip: sharedGunzip{ends: make(map[string][]byte)}}
	setup := plainSetup
	if compressed {
		setup = `{}`
	}
	var group sync.WaitGroup
	b.Cleanup(group.Wait)
	for i := range count {
		conn, err := a.dial(to[i%len(to)].GRPC)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { conn.Close() })
		stream, err := subscribeOn(b.Context(), payload.Client{Conn: conn}, setup, service)
		if err != nil {
			b.Fatalf("subscriber %d: %v", i, err)
		}
		group.Go(func() {
			for a.receive(i, stream) == nil {
			}
			a.dropped.Add(1)
		})
	}
	return a
}

func (a *audience) dial(addr string) (*grpc.ClientConn, error) {
	calls := []grpc.CallOption{grpc.ForceCodecV2(skimmer{}), grpc.MaxCallRecvMsgSize(transport.MaxMessage)}
	return grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()),
		//lint:ignore SA1019 its replacement is global
		grpc.WithDecompressor(&a.gunzip),
		grpc.WithStaticStreamWindowSize(receiveWindow), grpc.WithStaticConnWindowSize(receiveWindow),
		grpc.WithDefaultCallOptions(calls...), grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
			return countedConn{conn, &a.wire}, err
		}))
}

func subscribeOn(ctx context.Context, c payload.Client, setup, service string) (payload.Stream, error) {
	stream, err := c.Stream(ctx)
	if err == nil {
		err = stream.Send(&payload.Payload{Type: message.TypeConnectionSetup, Body: []byte(setup)})
	}
	if err != nil {
		return nil, err
	}
	request := fmt.Appendf(nil, `{"serviceName":%q,"subscribe":true}`, service)
	p, err := c.Request(ctx, &payload.Payload{Type: message.TypeSubscribe, Body: request})
	if err == nil && !bytes.Contains(p.Body, []byte(`"resultCode":200`)) {
		err = fmt.Errorf("%q", p.Body)
	}
	return stream, err
}

// receive takes one message and acknowledges it.
func (a *audience) receive(i int, stream payload.Stream) error {
	p, err := stream.Recv()
	if err != nil {
		return err
	}
	kind := message.TypeClientDetection
	if at := bytes.LastIndex(p.Body, []byte(`"ip":"`)); at >= 0 {
		kind = message.TypeNotify
		a.lists.Add(1)
		a.mu.Lock()
		if ip := field(p.Body[at:], "ip"); ip != a.held[i].lastIP {
			a.held[i] = heldList{ip, time.Now()}
		}
		a.mu.Unlock()
	}
	ack := fmt.Appendf(nil, `{"requestId":%q,"resultCode":200}`, field(p.Body, "requestId"))
	return stream.Send(&payload.Payload{Type: strings.TrimSuffix(kind, "Request") + "Response", Body: ack})
}

// await waits until every list ends with an instance. It returns how many do not, and when the
// last of the others came.
func (a *audience) await(ctx context.Context, ip string) (stale int, last time.Time) {
	ctx, cancel := context.WithTimeout(ctx, finalWithin)
	defer cancel()
	for stale = 1; stale > 0 && ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		stale = 0
		a.mu.Lock()
		for _, held := range a.held {
			if held.lastIP != ip {
				stale++
			} else if held.since.After(last) {
				last = held.since
			}
		}
		a.mu.Unlock()
	}
	return stale, last
}

// skimmer decodes a message to a payload whose Body is both ends of the wire form.
type skimmer struct{ payload.Codec }

func (skimmer) Unmarshal(data mem.BufferSlice, v any) error {
	body := make([]byte, min(data.Len(), 2*skimmed))
	r := data.Reader()
	defer r.Close()
	if len(body) < 2*skimmed {
		data.CopyTo(body)
	} else if _, err := r.Read(body[:skimmed]); err != nil {
		return err
	} else if _, err := r.Discard(data.Len() - len(body)); err != nil {
		return err
	} else if _, err := r.Read(body[skimmed:]); err != nil {
		return err
	}
	v.(*payload.Payload).Body = body
	return nil
}

// sharedGunzip unpacks the ends of a message, and each list only once for all subscribers.
type sharedGunzip struct {
	mu   sync.Mutex
	ends map[string][]byte // of the messages, by the end of their compressed lists
}

func (*sharedGunzip) Type() string { return "gzip" }

func (g *sharedGunzip) Do(r io.Reader) ([]byte, error) {
	zipped, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	if len(zipped) < 4*skimmed {
		return gunzip(zipped)
	}
	const trailer = 8 // its checksum covers the request id, which is stored in the first bytes
	key := string(zipped[len(zipped)-2*skimmed : len(zipped)-trailer])
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ends[key] == nil {
		whole, err := gunzip(zipped)
		if err != nil {
			return nil, err
		}
		g.ends[key] = slices.Clone(whole[len(whole)-skimmed:])
	}
	return slices.Concat(zipped[:skimmed], g.ends[key]), nil
}

func gunzip(zipped []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(zipped))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

type countedConn struct {
	net.Conn
	read *atomic.Int64
}

func (c countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.read.Add(int64(n))
	return n, err
}
