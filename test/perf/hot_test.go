package perf

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const (
	hotInstances   = 20_000
	hotSubscribers = 200
	hotRate        = 50 // changes per second
	hotDuration    = 10 * time.Second
)

// subscribe passes the hot service's state and then each push to got, until ctx ends. Subscribers
// do not parse what they get: 200 of them would take the cores from the nodes.
type subscribe func(ctx context.Context, n *nodes.Node, got func(push []byte)) error

// BenchmarkHotService prints what it costs to push the changes of one very large service, to watches
// and to gRPC subscribers in turns.
func BenchmarkHotService(b *testing.B) {
	c := nodes.New(b, binary(b), 3)
	for _, n := range c.Nodes() {
		n.GRPC = c.FreeAddress()
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	fill := register
	fill.service = "hot"
	load(b, c.Nodes(), conns, fill, between(0, hotInstances))
	kinds := []*hotKind{{name: "watch", subscribe: watchHot}, {name: "gRPC", subscribe: subscribeHot}}
	for _, k := range turns.Alternate(turns.Enough, kinds...) {
		(&hotRun{Cluster: c, b: b}).run(k)
	}
	for _, k := range kinds {
		figure(k.name, "%s changes/s, %s MB/s, %s cores, %s MiB resident per node", k.rate.Text(0), k.megabytes.Text(1), k.cores.Text(2), k.resident.Text(0))
		figure("  delay, all turns", "%s", spreadOf(k.delays, len(k.delays)/hotSubscribers, "changes"))
	}
}

// hotKind is a kind of subscriber, and what its turns saw.
type hotKind struct {
	name                             string
	subscribe                        subscribe
	rate, megabytes, cores, resident turns.Series
	delays                           []time.Duration
}

// hotRun is one turn of one kind of subscriber. Each change writes its number into an instance.
type hotRun struct {
	*nodes.Cluster
	b        *testing.B
	received atomic.Int64 // bytes

	mu        sync.Mutex
	sent      []time.Time     // by number of the change
	latencies []time.Duration // one for each change and subscriber
}

func (r *hotRun) run(k *hotKind) {
	ctx, cancel := context.WithCancel(r.b.Context())
	var group sync.WaitGroup
	defer group.Wait()
	defer cancel()
	r.change(0)
	for i := range hotSubscribers {
		group.Go(func() {
			if err := k.subscribe(ctx, r.Nodes()[i%3], r.receiver()); ctx.Err() == nil {
				r.b.Errorf("%s subscriber %d: %v", k.name, i, err)
			}
		})
		r.await(i + 1)
	}
	const cpu = "process_cpu_seconds_total"
	used, received, began := total(r.b, cpu, r.Nodes()...), r.received.Load(), time.Now()
	changes := 0
	for time.Since(began) < hotDuration {
		changes++
		r.change(changes)
		time.Sleep(time.Until(began.Add(time.Duration(changes) * time.Second / hotRate)))
	}
	k.rate.Add(float64(changes) / time.Since(began).Seconds())
	k.delays = append(k.delays, r.await((1 + changes) * hotSubscribers)[hotSubscribers:]...)
	took := time.Since(began).Seconds()
	k.megabytes.Add(float64(r.received.Load()-received) / 1e6 / took)
	k.cores.Add((total(r.b, cpu, r.Nodes()...) - used) / took)
	k.resident.Add(total(r.b, "process_resident_memory_bytes", r.Nodes()...) / 3 / (1 << 20))
}

func (r *hotRun) change(number int) {
	r.mu.Lock()
	r.sent = append(r.sent, time.Now())
	r.mu.Unlock()
	metadata := fmt.Sprintf(`{"change":"%d","preserved.heart.beat.timeout":"900000",`+
		`"preserved.ip.delete.timeout":"1800000"}`, number)
	update := register
	update.service, update.extra = "hot", "&metadata="+url.QueryEscape(metadata)
	load(r.b, r.Nodes(), 1, update, between(0, 1))
}

// receiver counts a push as the delivery of every change up to the newest one in it.
func (r *hotRun) receiver() func([]byte) {
	next := 0
	return func(push []byte) {
		r.received.Add(int64(len(push)))
		newest, err := strconv.Atoi(field(push, "change"))
		r.mu.Lock()
		defer r.mu.Unlock()
		for ; err == nil && next <= newest && newest < len(r.sent); next++ {
			r.latencies = append(r.latencies, time.Since(r.sent[next]))
		}
	}
}

func (r *hotRun) await(deliveries int) (latencies []time.Duration) {
	r.Within(patience, "delivery of every change", func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		latencies = r.latencies
		return len(latencies) == deliveries
	})
	return latencies
}

// field is the first string of that name in a JSON text.
func field(text []byte, name string) string {
	_, rest, _ := bytes.Cut(text, []byte(`"`+name+`":"`))
	value, _, _ := bytes.Cut(rest, []byte(`"`))
	return string(value)
}

func watchHot(ctx context.Context, n *nodes.Node, got func([]byte)) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.HTTP+"/api/v1/watch?service=hot", nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	for lines := bufio.NewReader(resp.Body); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return fmt.Errorf("%s: %w", resp.Status, err)
		}
		got(line)
	}
}

func subscribeHot(ctx context.Context, n *nodes.Node, got func([]byte)) error {
	conn, err := grpc.NewClient(n.GRPC, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(payload.Codec{}), grpc.MaxCallRecvMsgSize(transport.MaxMessage)))
	if err != nil {
		return err
	}
	defer conn.Close()
	stream, err := payload.Client{Conn: conn}.Stream(ctx)
	if err != nil {
		return err
	}
	if err := stream.Send(&payload.Payload{Type: message.TypeConnectionSetup, Body: []byte(plainSetup)}); err != nil {
		return err
	}
	p, err := payload.Client{Conn: conn}.Request(ctx,
		&payload.Payload{Type: message.TypeSubscribe, Body: []byte(`{"serviceName":"hot","subscribe":true}`)})
	for err == nil {
		got(p.Body)
		if p, err = stream.Recv(); err == nil {
			ack := fmt.Appendf(nil, `{"requestId":%q,"resultCode":200}`, field(p.Body, "requestId"))
			err = stream.Send(&payload.Payload{Type: strings.TrimSuffix(p.Type, "Request") + "Response", Body: ack})
		}
	}
	return err
}
