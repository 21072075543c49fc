package proofs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	grpcPollStep = 10 * time.Millisecond
	grpcSlowStep = time.Second
)

var grpcWeb = &http.Client{Timeout: grpcSeenWithin}

// grpcObserver asks the nodes over HTTP during one scenario. Its context ends when the scenario's time is up.
type grpcObserver struct {
	*grpcSuite
	t   *testing.T
	ctx context.Context
}

func (s *grpcSuite) observer(t *testing.T) *grpcObserver {
	ctx, cancel := context.WithTimeout(t.Context(), grpcScenarioTimeout)
	t.Cleanup(cancel)
	return &grpcObserver{grpcSuite: s, t: t, ctx: ctx}
}

func (o *grpcObserver) leader() *cluster.Node {
	o.t.Helper()
	leader, err := o.cluster.Leader()
	must(o.t, err)
	return leader
}

// grpcPoll repeats a check until it passes or the time runs out. The longer that takes, the less it loads the nodes.
func grpcPoll(ctx context.Context, within time.Duration, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	start := time.Now()
	var last error
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil { // a check that was cut short says less than the one before
			last = err
		}
		select {
		case <-time.After(min(grpcPollStep+time.Since(start)/5, grpcSlowStep)):
		case <-ctx.Done():
			return fmt.Errorf("after %s: %w", within, last)
		}
	}
}

// until is grpcPoll for a check that has to pass.
func (o *grpcObserver) until(within time.Duration, check func(context.Context) error) {
	o.t.Helper()
	must(o.t, grpcPoll(o.ctx, within, check))
}

func grpcFetch(ctx context.Context, n *cluster.Node, method, path string, query url.Values) ([]byte, error) {
	return harness.Fetch(ctx, grpcWeb, method, "http://"+n.HTTP+path+"?"+query.Encode(), "")
}

func grpcFetchJSON(ctx context.Context, n *cluster.Node, path string, query url.Values, into any) error {
	body, err := grpcFetch(ctx, n, http.MethodGet, path, query)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, into)
}

// write registers (POST) or deregisters (DELETE) as a client of Nacos 1.x does. It repeats a failed request only
// after an election. Any goroutine may call it.
func (o *grpcObserver) write(n *cluster.Node, method, service string, h agent.Host) (err error) {
	// Nobody beats for these instances.
	h = grpcMark(h, "preserved.heart.beat.timeout", "600000")
	h = grpcMark(h, "preserved.ip.delete.timeout", "600000")
	metadata, _ := json.Marshal(h.Metadata) // a map of strings
	form := url.Values{
		"serviceName": {defaultGroup + "@@" + service}, "ip": {h.IP}, "port": {strconv.Itoa(h.Port)},
		"ephemeral": {strconv.FormatBool(h.Ephemeral)}, "metadata": {string(metadata)},
	}
	n.Retry(true, func() bool {
		if err != nil {
			fmt.Printf("--- again  after an election: %.200q\n", err)
			time.Sleep(grpcSlowStep)
		}
		_, err = grpcFetch(o.ctx, n, method, "/nacos/v1/ns/instance", form)
		return err != nil
	})
	return err
}

func (o *grpcObserver) registerByHTTP(n *cluster.Node, service string, h agent.Host) {
	o.t.Helper()
	must(o.t, o.write(n, http.MethodPost, service, h))
}

func (o *grpcObserver) deregisterByHTTP(n *cluster.Node, service string, h agent.Host) {
	o.t.Helper()
	must(o.t, o.write(n, http.MethodDelete, service, h))
}

// grpcListAt is the list that a client of Nacos 1.x gets from a node.
func grpcListAt(ctx context.Context, n *cluster.Node, service string) ([]agent.Host, error) {
	var list struct{ Hosts []agent.Host }
	err := grpcFetchJSON(ctx, n, "/nacos/v1/ns/instance/list", url.Values{"serviceName": {defaultGroup + "@@" + service}}, &list)
	return list.Hosts, err
}

// differs names a node that runs and does not list exactly these instances.
func (o *grpcObserver) differs(ctx context.Context, service string, want []agent.Host) error {
	for _, n := range o.cluster.Nodes {
		if !o.cluster.Running(n) {
			continue
		}
		got, err := grpcListAt(ctx, n, service)
		if err != nil {
			return err
		}
		if grpcAddresses(got...) != grpcAddresses(want...) {
			return fmt.Errorf("%s lists %s in %s, want %s", n.ID, grpcAddresses(got...), service, grpcAddresses(want...))
		}
	}
	return nil
}

// lists waits until all nodes that run list exactly these instances.
func (o *grpcObserver) lists(service string, want ...agent.Host) {
	o.t.Helper()
	o.listsWithin(grpcSeenWithin, service, want...)
}

func (o *grpcObserver) listsWithin(within time.Duration, service string, want ...agent.Host) {
	o.t.Helper()
	o.until(within, func(ctx context.Context) error { return o.differs(ctx, service, want) })
}

// stays checks that all nodes list exactly these instances for a while.
func (o *grpcObserver) stays(service string, want ...agent.Host) {
	o.t.Helper()
	for end := time.Now().Add(grpcHoldFor); time.Now().Before(end); time.Sleep(grpcPollStep) {
		must(o.t, o.differs(o.ctx, service, want))
	}
}

// grpcMetric is the sum over the nodes of the series that begin with prefix.
func grpcMetric(ctx context.Context, prefix string, nodes ...*cluster.Node) (int, error) {
	var metrics []byte
	for _, n := range nodes {
		body, err := grpcFetch(ctx, n, http.MethodGet, "/metrics", nil)
		if err != nil {
			return 0, err
		}
		metrics = append(metrics, body...)
	}
	return sumSeries(metrics, regexp.QuoteMeta(prefix))
}

func (o *grpcObserver) metric(prefix string, nodes ...*cluster.Node) int {
	o.t.Helper()
	sum, err := grpcMetric(o.ctx, prefix, nodes...)
	must(o.t, err)
	return sum
}

// grpcReaches is a check that a metric is at least want.
func grpcReaches(prefix string, want int, nodes ...*cluster.Node) func(context.Context) error {
	return func(ctx context.Context) error {
		got, err := grpcMetric(ctx, prefix, nodes...)
		if err == nil && got < want {
			return fmt.Errorf("%s is %d, want %d", prefix, got, want)
		}
		return err
	}
}

// grpcConnection is a client's connection as the cluster sees it.
type grpcConnection struct {
	ID  string
	TLS bool
}

// connectionOf asks a node which connection publishes an instance.
func (o *grpcObserver) connectionOf(n *cluster.Node, service string, h agent.Host) (found grpcConnection) {
	o.t.Helper()
	query := url.Values{"serviceName": {service}, "ip": {h.IP}, "port": {strconv.Itoa(h.Port)}}
	o.until(grpcSeenWithin, func(ctx context.Context) error {
		var owners struct{ Data []struct{ ClientID string } }
		err := grpcFetchJSON(ctx, n, "/nacos/v2/ns/client/service/publisher/list", query, &owners)
		if err != nil || len(owners.Data) != 1 {
			return errors.Join(err, fmt.Errorf("%s in %s has the publishers %v", h.IP, service, owners.Data))
		}
		id := owners.Data[0].ClientID
		var page struct{ Items []struct{ TLS bool } }
		err = grpcFetchJSON(ctx, n, "/api/v1/clients", url.Values{"client": {id}}, &page)
		if err != nil || len(page.Items) != 1 {
			return errors.Join(err, fmt.Errorf("no connection %s", id))
		}
		found = grpcConnection{ID: id, TLS: page.Items[0].TLS}
		return nil
	})
	return found
}
