//go:build linux

package robustness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/linear"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
)

const (
	// judged begins the names of the services that are read, watched and judged.
	judged       = "judged-"
	entryService = judged + "entries"
	sharedPort   = 80
	// requestTimeout is above a node's own deadline, so that its response is seen.
	requestTimeout = 4 * time.Second
)

// sharedServices each have one instance, which all clients change and read.
var sharedServices = []string{judged + "a", judged + "b", judged + "c", judged + "d"}

// client sends requests and records them. It is safe for concurrent use.
type client struct {
	*recorder
	values atomic.Int64
}

func key(service string, port int) string { return service + ":" + strconv.Itoa(port) }

// registration is that of an instance that outlives the run without a heartbeat.
func registration(service string, port int, value string) url.Values {
	form := nodes.Instance{Service: service, IP: "127.0.0.1", Port: port}.Lasting().Registration()
	form.Set("metadata", fmt.Sprintf(`{"v":%q,%s`, value, strings.TrimPrefix(form.Get("metadata"), "{")))
	return form
}

// addEntry registers a new instance.
func (c *client) addEntry(ctx context.Context, n *nodes.Node) judge.Request {
	value := int(c.values.Add(1))
	q := c.write(ctx, n, linear.Register, entryService, value, value)
	c.update(func(r *judge.Record) { r.Entries = append(r.Entries, q) })
	return q
}

// useShared registers, deregisters or reads the instance of a shared service.
func (c *client) useShared(ctx context.Context, n *nodes.Node, kind linear.Kind, service string) {
	var q judge.Request
	switch kind {
	case linear.Register:
		q = c.write(ctx, n, kind, service, sharedPort, int(c.values.Add(1)))
	case linear.Deregister:
		q = c.write(ctx, n, kind, service, sharedPort, 0)
	default:
		q = judge.Request{Node: n.ID, Key: key(service, sharedPort), Kind: kind, Call: c.now()}
		state := judge.State{}
		if err := list(ctx, n, service, true, state); err != nil {
			return
		}
		q.Value, q.Return, q.Outcome = state[q.Key], c.now(), judge.OK
	}
	c.update(func(r *judge.Record) { r.Requests = append(r.Requests, q) })
}

func (c *client) write(ctx context.Context, n *nodes.Node, kind linear.Kind, service string, port, value int) judge.Request {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	method, path, form := http.MethodPost, nodes.NS+"/instance", registration(service, port, strconv.Itoa(value))
	if kind == linear.Deregister {
		method = http.MethodDelete
		form.Del("metadata")
	}
	q := judge.Request{Node: n.ID, Key: key(service, port), Kind: kind, Value: value, Call: c.now()}
	a, err := n.Send(ctx, method, path, form)
	q.Return, q.Outcome = c.now(), outcome(a, err)
	if q.Outcome != judge.OK {
		q.Response = describe(a, err)
	}
	if err == nil && !a.OK() && a.Status != http.StatusServiceUnavailable {
		c.problem("%s of %s on %s: unexpected response %s", kind, q.Key, n.ID, q.Response)
	}
	return q
}

// outcome is what the documentation lets a client conclude from the response to a change.
func outcome(a nodes.Answer, err error) judge.Outcome {
	var op *net.OpError
	switch {
	case errors.As(err, &op) && op.Op == "dial":
		return judge.Refused
	case err != nil, a.Status == http.StatusInternalServerError,
		strings.Contains(a.Body, "outcome unknown"), strings.Contains(a.Body, "outcome_unknown"):
		return judge.Unknown
	case a.Status == http.StatusOK:
		return judge.OK
	}
	return judge.Refused
}

func describe(a nodes.Answer, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %.200s", a.Status, strings.TrimSpace(a.Body))
}

// list adds the instances of a service, as a node lists them, to a state.
func list(ctx context.Context, n *nodes.Node, service string, linearizable bool, into judge.State) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	form := url.Values{"serviceName": {service}}
	if linearizable {
		form.Set("consistency", "linearizable")
	}
	a, err := n.Send(ctx, http.MethodGet, nodes.NS+"/instance/list", form)
	if err != nil || a.Status != http.StatusOK {
		return fmt.Errorf("list of %s on %s: %s", service, n.ID, describe(a, err))
	}
	var body struct{ Hosts []nodes.Host }
	if err := json.Unmarshal([]byte(a.Body), &body); err != nil {
		return err
	}
	put(into, service, body.Hosts)
	return nil
}

// put adds hosts to a state. One without a number gets a value that no client wrote.
func put(state judge.State, service string, hosts []nodes.Host) {
	for _, h := range hosts {
		value, err := strconv.Atoi(h.Metadata["v"])
		if err != nil {
			value = -1
		}
		state[key(service, h.Port)] = value
	}
}

// readState lists all judged services, and reads the configuration.
func readState(ctx context.Context, n *nodes.Node, linearizable bool) (judge.State, error) {
	state := judge.State{}
	for _, service := range append([]string{entryService}, sharedServices...) {
		if err := list(ctx, n, service, linearizable, state); err != nil {
			return nil, err
		}
	}
	switch value, err := readConfig(ctx, n, linearizable); {
	case err != nil:
		return nil, err
	case value != 0:
		state[judge.ConfigKey] = value
	}
	return state, nil
}
