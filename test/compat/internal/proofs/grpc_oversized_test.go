package proofs

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// A list that outgrows what an SDK accepts costs its clients only that list. Queries and new subscriptions get a clear
// error, a subscriber keeps its last list, and doctor and the metrics name the service. Once the list has shrunk,
// all subscribers get it on the connections that they began with. TestGRPC does the same with only the Go SDK.
func TestOversized(t *testing.T) {
	startGRPCSuite(t).inTurn(t, oversizedScenario, grpcSDKs, oversizedIsWithheld)
}

const oversizedScenario = "an oversized list is withheld"

var oversizedError = regexp.MustCompile(`too large for gRPC: about \d{7,8} bytes`)

// oversizedTrial has a service that outgrows what one SDK accepts. Its publishers are Go clients.
type oversizedTrial struct {
	*grpcTrial
	service   string
	at        *cluster.Node
	consumers []*oversizedConsumer
}

// oversizedConsumer is a client that publishes an instance of another service, by which its connection is found.
type oversizedConsumer struct {
	*agent.Client
	own        agent.Host
	connection string
	feed       *agent.Feed // nil unless it has subscribed
}

func oversizedIsWithheld(k *grpcTrial) {
	o := &oversizedTrial{grpcTrial: k, service: k.name("oversized"), at: k.cluster.Nodes[0]}
	first := k.using("go-v2").open(o.at)
	defer first.Close(k.ctx)
	early := o.newConsumer()
	k.register(first, o.service, grpcHost(1))
	early.feed = k.subscribe(early.Client, o.service)
	padding := o.grow()
	k.register(first, o.service, grpcMark(grpcHost(1), "change", "late"))

	o.isRefused()
	held, err := early.Cached(k.ctx, defaultGroup, o.service)
	must(k.t, err)
	if len(held) == 0 || grpcMarked(held, "change", "late") > 0 {
		k.t.Errorf("the subscriber holds %d instances, and not its last list that fitted", len(held))
	}
	o.isReported()

	k.close(padding...)
	o.recovers()
}

func (o *oversizedTrial) newConsumer() *oversizedConsumer {
	c := &oversizedConsumer{Client: o.open(o.at), own: grpcHost(len(o.consumers) + 1)}
	o.register(c.Client, o.name("gateway"), c.own)
	c.connection = o.connectionOf(o.at, o.name("gateway"), c.own).ID
	o.consumers = append(o.consumers, c)
	return c
}

// grow publishes instances until the list is just above the SDK's limit.
func (o *oversizedTrial) grow() (publishers []*agent.Client) {
	const (
		padBytes = 16_000
		batch    = 55 // fits in a log entry
	)
	limit := 10 << 20
	if strings.HasPrefix(o.sdk, "py-") {
		limit = 4 << 20
	}
	hosts := grpcHosts(1 + limit/padBytes)[1:]
	for i := range hosts {
		hosts[i] = grpcMark(hosts[i], "pad", strings.Repeat("x", padBytes))
	}
	for part := range slices.Chunk(hosts, batch) {
		c := o.using("go-v2").open(o.at)
		o.t.Cleanup(func() {
			if o.t.Failed() { // later scenarios must not meet this list
				ctx, cancel := context.WithTimeout(context.Background(), grpcSeenWithin)
				defer cancel()
				_ = c.Close(ctx)
			}
		})
		o.batch(c, o.service, part...)
		publishers = append(publishers, c)
	}
	return publishers
}

// isRefused has one new client query and another subscribe, since the Go SDK gets no second error for a service so soon.
func (o *oversizedTrial) isRefused() {
	asking := o.newConsumer()
	late := o.newConsumer()
	o.agent.Retries = 0
	defer func() { o.agent.Retries = grpcRetries }()
	hosts, err := asking.Query(o.ctx, defaultGroup, o.service)
	if err == nil || !oversizedError.MatchString(err.Error()) {
		o.t.Errorf("a query gave %d instances and the error %v", len(hosts), err)
	}
	late.feed, err = late.Subscribe(o.ctx, defaultGroup, o.service)
	if err == nil || !oversizedError.MatchString(err.Error()) {
		o.t.Errorf("a subscription gave the error %v", err)
	}
	time.Sleep(grpcHoldFor)
	if lists := late.feed.Since(0); len(lists) > 0 {
		o.t.Errorf("a refused subscriber was called back with %d instances", len(lists[0].Hosts))
	}
}

// isReported looks for the service in the metrics and in the report of doctor, which must exit with 0.
func (o *oversizedTrial) isReported() {
	doctor := exec.CommandContext(o.ctx, o.at.Binary, "doctor", "--addr", o.cluster.Nodes[1].HTTP)
	doctor.Env = []string{"HOME=" + o.cluster.Dir}
	report, err := doctor.CombinedOutput()
	warning := regexp.MustCompile(`warn +` + defaultGroup + "@@" + o.service)
	if err != nil || !warning.Match(report) {
		o.t.Errorf("doctor ended with the error %v and printed:\n%s", err, report)
	}
	series := fmt.Sprintf(`rollcall_grpc_oversized_list_bytes{group=%q,namespace="public",service=%q}`, defaultGroup, o.service)
	o.until(grpcLateWithin, grpcReaches(series, 4<<20, o.at))
}

// recovers waits until all consumers have the short list, on the connections that they began with.
func (o *oversizedTrial) recovers() {
	ctx, cancel := context.WithTimeout(o.ctx, grpcSeenWithin)
	defer cancel()
	o.ctx = ctx // nothing follows, so this bounds the rest of the scenario
	isShort := func(l agent.Line) bool { return len(l.Hosts) == 1 && grpcMarked(l.Hosts, "change", "late") == 1 }
	for i, c := range o.consumers {
		if c.feed != nil {
			o.await(grpcSeenWithin, c.feed, 0, isShort)
		}
		if now := o.connectionOf(o.at, o.name("gateway"), c.own).ID; now != c.connection {
			o.t.Errorf("consumer %d went from connection %s to %s", i, c.connection, now)
		}
		o.close(c.Client)
	}
}
