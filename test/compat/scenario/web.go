package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

var web = &http.Client{Timeout: seenWithin}

// call asks a node by the HTTP API of Nacos 1.x, as its clients do.
func call(ctx context.Context, n *cluster.Node, method, path string, form url.Values) ([]byte, error) {
	return ask(ctx, method, "http://"+n.HTTP+"/nacos/v1/ns"+path+"?"+form.Encode())
}

func ask(ctx context.Context, method, address string) ([]byte, error) {
	return harness.Fetch(ctx, web, method, address, "")
}

func form(service string, h agent.Host) url.Values {
	// Nobody beats for these instances.
	h = with(with(h, "preserved.heart.beat.timeout", "600000"), "preserved.ip.delete.timeout", "600000")
	meta, _ := json.Marshal(h.Metadata) // a map of strings
	return url.Values{"serviceName": {group + "@@" + service}, "ip": {h.IP}, "port": {strconv.Itoa(h.Port)},
		"ephemeral": {strconv.FormatBool(h.Ephemeral)}, "metadata": {string(meta)}}
}

// register registers as a client of Nacos 1.x does.
func register(ctx context.Context, n *cluster.Node, service string, h agent.Host) error {
	return write(ctx, n, http.MethodPost, form(service, h))
}

// deregister deregisters as a client of Nacos 1.x does.
func deregister(ctx context.Context, n *cluster.Node, service string, h agent.Host) error {
	return write(ctx, n, http.MethodDelete, form(service, h))
}

// write repeats a failed request only after an election.
func write(ctx context.Context, n *cluster.Node, method string, form url.Values) (err error) {
	n.Retry(true, func() bool {
		if err != nil {
			fmt.Printf("--- again  after an election: %.200q\n", err)
			_ = pause(ctx, slowStep) // the call reports the end of ctx
		}
		_, err = call(ctx, n, method, "/instance", form)
		return err != nil
	})
	return err
}

// instances is what a client of Nacos 1.x gets from a node.
func instances(ctx context.Context, n *cluster.Node, service string) ([]agent.Host, error) {
	body, err := call(ctx, n, http.MethodGet, "/instance/list", url.Values{"serviceName": {group + "@@" + service}})
	if err != nil {
		return nil, err
	}
	var list struct {
		Hosts []struct {
			agent.Host
			ClusterName string
		}
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, err
	}
	var hosts []agent.Host
	for _, h := range list.Hosts {
		h.Cluster = h.ClusterName
		hosts = append(hosts, h.Host)
	}
	return hosts, nil
}

// lists waits until all nodes that run list exactly these instances, and says how long
// that took.
func (w *world) lists(ctx context.Context, within time.Duration, service string, want ...agent.Host) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	start := time.Now()
	tick := time.NewTicker(pollStep)
	defer tick.Stop()
	bad := "nobody answered"
	for {
		now := w.differs(ctx, service, want)
		if now == "" {
			return time.Since(start), nil
		}
		if ctx.Err() == nil {
			bad = now
		}
		tick.Reset(backoff(start))
		select {
		case <-tick.C:
		case <-ctx.Done():
			return 0, fmt.Errorf("service %s: want %d instances after %s, %s", service, len(want), within, bad)
		}
	}
}

// differs names a node that runs and does not list exactly these instances.
func (w *world) differs(ctx context.Context, service string, want []agent.Host) string {
	for _, n := range w.cluster.Nodes {
		if !w.cluster.Running(n) {
			continue
		}
		got, err := instances(ctx, n, service)
		if err != nil {
			return fmt.Sprintf("%s: %v", n.ID, err)
		}
		if addresses(got) != addresses(want) {
			return fmt.Sprintf("%s has %s", n.ID, compared(got, want))
		}
	}
	return ""
}

// stays checks that all nodes list exactly these instances for a while.
func (w *world) stays(ctx context.Context, service string, want ...agent.Host) error {
	tick := time.NewTicker(pollStep)
	defer tick.Stop()
	for end := time.Now().Add(holdFor); time.Now().Before(end); {
		if bad := w.differs(ctx, service, want); bad != "" {
			return fmt.Errorf("service %s: want %d instances all the time, %s", service, len(want), bad)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// metric is the sum over the nodes of the series that begin with prefix. Labels are in alphabetical order.
func metric(ctx context.Context, prefix string, nodes ...*cluster.Node) (sum int, err error) {
	for _, n := range nodes {
		body, err := ask(ctx, http.MethodGet, "http://"+n.HTTP+"/metrics")
		if err != nil {
			return 0, err
		}
		for line := range strings.Lines(string(body)) {
			if !strings.HasPrefix(line, prefix) {
				continue
			}
			v, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndex(line, " "):]), 64)
			if err != nil {
				return 0, fmt.Errorf("%s: %w", prefix, err)
			}
			sum += int(v)
		}
	}
	return sum, nil
}

// reaches waits until a metric is at least want.
func reaches(ctx context.Context, prefix string, want int, nodes ...*cluster.Node) error {
	return eventually(ctx, lateWithin, func() error {
		got, err := metric(ctx, prefix, nodes...)
		if err == nil && got < want {
			err = fmt.Errorf("%s is %d, want %d", prefix, got, want)
		}
		return err
	})
}

// refusals counts requests for one instance that were answered with a refusal.
func (k *kit) refusals(ctx context.Context) (int, error) {
	return metric(ctx, `rollcall_grpc_calls_total{outcome="refused",type="InstanceRequest"}`, k.cluster.Nodes...)
}

// connection is a client's connection as the cluster sees it.
type connection struct {
	ID   string
	Node string
	TLS  bool
}

// connectionOf asks a node which connection publishes an instance.
func connectionOf(ctx context.Context, n *cluster.Node, service string, h agent.Host) (c connection, err error) {
	get := func(path string, into any) error {
		body, err := ask(ctx, http.MethodGet, "http://"+n.HTTP+path)
		if err != nil {
			return err
		}
		return json.Unmarshal(body, into)
	}
	err = eventually(ctx, seenWithin, func() error {
		var owners struct{ Data []struct{ ClientID string } }
		query := url.Values{"serviceName": {service}, "ip": {h.IP}, "port": {strconv.Itoa(h.Port)}}
		err := get("/nacos/v2/ns/client/service/publisher/list?"+query.Encode(), &owners)
		if err != nil || len(owners.Data) != 1 {
			return errors.Join(err, fmt.Errorf("%s in %s has the publishers %v", h.IP, service, owners.Data))
		}
		var page struct{ Items []connection }
		if err := get("/api/v1/clients?client="+owners.Data[0].ClientID, &page); err != nil || len(page.Items) != 1 {
			return errors.Join(err, fmt.Errorf("no connection %v", owners.Data))
		}
		c = page.Items[0]
		c.ID = owners.Data[0].ClientID
		return nil
	})
	return c, err
}
