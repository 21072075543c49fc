package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	oversizedName = "an oversized list is withheld"
	padBytes      = 16_000
	padBatch      = 55 // fits in a log entry
)

var tooLarge = regexp.MustCompile(`too large for gRPC: about \d{7,8} bytes`)

// oversized is a service that outgrows what one SDK accepts. Its publishers are Go clients.
type oversized struct {
	*kit
	publisher *kit
	service   string
	at        *cluster.Node
	consumers []*consumer
}

// consumer is a client that subscribes, and publishes an instance of another service.
type consumer struct {
	*agent.Client
	own        agent.Host
	connection string
	feed       *agent.Feed
}

// runOversized checks every SDK when scenarios are selected by name, and otherwise the Go SDK.
func runOversized(ctx context.Context, t *table, kits []*kit) {
	at := slices.IndexFunc(kits, func(k *kit) bool { return k.kind == measuredKind })
	for i, k := range kits {
		if at >= 0 && (i == at || k.only != "") {
			o := &oversized{kit: k, publisher: kits[at], service: k.name("oversized"), at: k.cluster.Nodes[0]}
			t.judge(ctx, k.kind, oversizedName, o.run)
		}
	}
}

func (o *oversized) run(ctx context.Context) error {
	first, err := o.publisher.open(ctx, o.at)
	if err != nil {
		return err
	}
	defer first.Close(ctx)
	early, err := o.consumer(ctx)
	if err != nil {
		return err
	}
	if _, err := first.Register(ctx, group, o.service, instance(1)); err != nil {
		return err
	}
	if early.feed, err = early.Subscribe(ctx, group, o.service); err != nil {
		return err
	}
	padding, err := o.grow(ctx)
	if err != nil {
		return err
	}
	if _, err := first.Register(ctx, group, o.service, with(instance(1), "change", "late")); err != nil {
		return err
	}
	err = errors.Join(o.refused(ctx), o.keptItsList(ctx, early), o.reported(ctx))
	for _, c := range padding {
		err = errors.Join(err, c.Close(ctx))
	}
	return errors.Join(err, o.recovered(ctx))
}

// consumer opens a client, publishes its own instance and notes its connection.
func (o *oversized) consumer(ctx context.Context) (*consumer, error) {
	client, err := o.open(ctx, o.at)
	if err != nil {
		return nil, err
	}
	c := &consumer{Client: client, own: instance(len(o.consumers) + 1)}
	if _, err := c.Register(ctx, group, o.name("gateway"), c.own); err != nil {
		return nil, err
	}
	o.consumers = append(o.consumers, c)
	conn, err := connectionOf(ctx, o.at, o.name("gateway"), c.own)
	c.connection = conn.ID
	return c, err
}

// grow publishes instances until the list is just above the SDK's limit.
func (o *oversized) grow(ctx context.Context) (publishers []*agent.Client, err error) {
	limit := 10 << 20
	if strings.HasPrefix(o.kind, "py-") {
		limit = 4 << 20
	}
	hosts := numbered(1 + limit/padBytes)[1:]
	for i := range hosts {
		hosts[i] = with(hosts[i], "pad", strings.Repeat("x", padBytes))
	}
	for part := range slices.Chunk(hosts, padBatch) {
		c, err := o.publisher.open(ctx, o.at)
		if err == nil {
			publishers, err = append(publishers, c), c.Batch(ctx, group, o.service, part...)
		}
		if err != nil {
			return nil, err
		}
	}
	return publishers, nil
}

// refused has one new client query and another subscribe, since the Go SDK gets no second error for a service so soon.
func (o *oversized) refused(ctx context.Context) error {
	asking, err := o.consumer(ctx)
	if err != nil {
		return err
	}
	late, err := o.consumer(ctx)
	if err != nil {
		return err
	}
	defer func(retries int) { o.agent.Retries = retries }(o.agent.Retries)
	o.agent.Retries = 0
	if hosts, err := asking.Query(ctx, group, o.service); err == nil || !tooLarge.MatchString(err.Error()) {
		return fmt.Errorf("a query gave %d instances and the error %v", len(hosts), err)
	}
	if late.feed, err = late.Subscribe(ctx, group, o.service); err == nil || !tooLarge.MatchString(err.Error()) {
		return fmt.Errorf("a subscription gave the error %v", err)
	}
	if err := pause(ctx, holdFor); err != nil || late.feed.Len() == 0 {
		return err
	}
	return fmt.Errorf("a refused subscriber was called back with %s", addresses(late.feed.Since(0)[0].Hosts))
}

func (o *oversized) keptItsList(ctx context.Context, c *consumer) error {
	hosts, err := c.Cached(ctx, group, o.service)
	if err == nil && (len(hosts) == 0 || marked(hosts, "change", "late") > 0) {
		err = fmt.Errorf("the subscriber holds %d instances, and not its last list that fitted", len(hosts))
	}
	return err
}

// reported looks for the service in the metrics and in the report of doctor, which must exit with 0.
func (o *oversized) reported(ctx context.Context) error {
	doctor := exec.CommandContext(ctx, o.binary, "doctor", "--addr", o.cluster.Nodes[1].HTTP)
	doctor.Env = []string{"HOME=" + o.cluster.Dir}
	out, err := doctor.CombinedOutput()
	if err != nil || !regexp.MustCompile(`warn +`+group+"@@"+o.service).Match(out) {
		return errors.Join(err, fmt.Errorf("doctor printed:\n%s", out))
	}
	series := fmt.Sprintf(`rollcall_grpc_oversized_list_bytes{group=%q,namespace="public",service=%q}`, group, o.service)
	return reaches(ctx, series, 4<<20, o.at)
}

// recovered waits until all consumers have the short list, on the connections that they began with.
func (o *oversized) recovered(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, seenWithin)
	defer cancel()
	for i, c := range o.consumers {
		if c.feed != nil {
			_, errList := c.feed.Await(ctx, 0, func(l agent.Line) bool { return len(l.Hosts) == 1 && marked(l.Hosts, "change", "late") == 1 })
			err = errors.Join(err, errList)
		}
		if conn, errConn := connectionOf(ctx, o.at, o.name("gateway"), c.own); errConn != nil || conn.ID != c.connection {
			err = errors.Join(err, errConn, fmt.Errorf("consumer %d went from connection %s to %s", i, c.connection, conn.ID))
		}
		err = errors.Join(err, c.Close(ctx))
	}
	return err
}
