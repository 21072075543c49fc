package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// writers write through all nodes over HTTP, and never repeat a write. They are safe for concurrent use.
type writers struct {
	client     *http.Client
	nodes      int
	namespaces []string
	rewrite    bool
	running    sync.WaitGroup

	mu      sync.Mutex
	entries []*entry
	idle    []*entry // may be written again
}

// newWriters leaves an instance in each ledger for good, since a restore refills a service that has none.
func (w *world) newWriters(r *rand.Rand) *writers {
	ws := &writers{client: httpFrom(w.network.newHost(), 20*time.Second), nodes: len(w.network.nodes),
		namespaces: w.setup.everyNamespace(), rewrite: w.setup.has(withRewrites)}
	for range ws.namespaces {
		e := ws.add(false)
		value, params := e.newValue(r)
		ws.send(e, 0, 0, judge.Write{Value: value}, params)
	}
	return ws
}

// run writes at random times until ctx ends. No write waits for an earlier one.
func (ws *writers) run(ctx context.Context, r *rand.Rand) {
	for clock.Sleep(ctx, between(r, 0, 1500*time.Millisecond)) {
		ws.begin(r, r.IntN(ws.nodes))
	}
}

// burst begins a write on each node, for a fault to meet.
func (ws *writers) burst(r *rand.Rand) {
	for node := range ws.nodes {
		ws.begin(r, node)
	}
}

func (ws *writers) begin(r *rand.Rand, node int) {
	r = branch(r)
	e := ws.reuse(r)
	if e == nil {
		e = ws.add(r.IntN(5) < 2)
	}
	ws.running.Go(func() {
		w, params := e.nextWrite(r)
		if ws.send(e, node, r.IntN(ws.nodes), w, params) != judge.Unknown && ws.rewrite {
			ws.mu.Lock()
			defer ws.mu.Unlock()
			ws.idle = append(ws.idle, e)
		}
	})
}

// add makes an entry. Each name comes up in every namespace.
func (ws *writers) add(isConfig bool) *entry {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	number := len(ws.entries) / len(ws.namespaces)
	e := &entry{namespace: ws.namespaces[len(ws.entries)%len(ws.namespaces)], isConfig: isConfig}
	if e.Name = fmt.Sprintf("127.1.%d.%d", number/250, 1+number%250); isConfig {
		e.Name = fmt.Sprint("key-", number)
	}
	ws.entries = append(ws.entries, e)
	return e
}

func (ws *writers) reuse(r *rand.Rand) *entry {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if len(ws.idle) == 0 || r.IntN(5) < 2 {
		return nil
	}
	i := r.IntN(len(ws.idle))
	e := ws.idle[i]
	ws.idle = slices.Delete(ws.idle, i, i+1)
	return e
}

func (e *entry) nextWrite(r *rand.Rand) (w judge.Write, params url.Values) {
	w.Value, params = e.newValue(r)
	switch {
	case r.IntN(10) == 0:
		bad := pick(r, e.badInputs()...)
		w.BadInput = bad.named
		params.Set(bad.param, bad.value)
	case len(e.Writes) == 0:
	case r.IntN(4) == 0:
		return judge.Write{}, nil
	case e.isConfig && r.IntN(3) > 0:
		w.If = cmp.Or(pick(r, e.Writes[len(e.Writes)-1].Value, pick(r, e.Writes...).Value, ""), "text never")
		params.Set("casMd5", md5Of(w.If))
	}
	return w, params
}

// send makes a write, and reads the entry on its node and linearizably on a witness.
func (ws *writers) send(e *entry, node, witness int, planned judge.Write, params url.Values) judge.Outcome {
	method := http.MethodPost
	if planned.Value == "" {
		method = http.MethodDelete
	}
	w := sendWrite(context.Background(), ws.client, method, node, e.target()+"&"+params.Encode())
	w.Value, w.If, w.BadInput = planned.Value, planned.If, planned.BadInput
	if e.Writes = append(e.Writes, w); w.Outcome == judge.Acknowledged {
		e.read(ws.client, node, "")
	}
	if w.Outcome == judge.Acknowledged || ws.rewrite { // the next write would hide the effect of a refused one
		e.read(ws.client, witness, "&consistency=linearizable")
	}
	return w.Outcome
}

// unsent begins the response of a write that found no connection.
const unsent = "not sent: "

func sendWrite(ctx context.Context, client *http.Client, method string, node int, target string) judge.Write {
	began := time.Now()
	status, body, err := request(ctx, client, method, node, target)
	w := judge.Write{Span: judge.Span{From: began, To: time.Now()}, Node: nodeID(node), Outcome: judge.Refused, Response: fmt.Sprint(status, " ", body)}
	dial, isOp := errors.AsType[*net.OpError](err)
	switch {
	case isOp && dial.Op == "dial":
		w.Response = unsent + err.Error()
	case err != nil:
		w.Outcome, w.Response = judge.Unknown, err.Error()
	case strings.Contains(body, "outcome unknown"):
		w.Outcome = judge.Unknown
	case strings.Contains(body, "Cas publish fail"):
		w.Outcome = judge.Conflict
	case status == http.StatusOK:
		w.Outcome = judge.Acknowledged
	}
	return w
}

// audit asks nodes for every entry, from their own hosts.
func (ws *writers) audit(story *story, nodes []int) {
	for _, node := range nodes {
		local := httpFrom(nodeHost(node), 5*time.Second)
		for _, namespace := range ws.namespaces {
			values, err := readLedger(local, node, namespace)
			story.check(judge.Available, err == nil, "%s does not respond at the end: %v", nodeID(node), err)
			for _, e := range ws.entries {
				if err == nil && e.namespace == namespace {
					e.Final = append(e.Final, judge.Read{Span: after(time.Now(), 0), Node: nodeID(node), Value: values[e.Name]})
					delete(values, e.Name)
				}
			}
			story.check(judge.Harmless, len(values) == 0, "%s has in the namespace %q what nobody wrote there: %v", nodeID(node), namespace, values)
		}
		local.CloseIdleConnections()
	}
}

func (w *world) judgeWrites(report *judge.Report) {
	sound := map[string][]judge.Span{}
	for _, node := range w.everyNode() {
		sound[nodeID(node)] = w.member(node)
	}
	for _, e := range w.writers.entries {
		for i, write := range e.Writes {
			e.Writes[i].Owed = within(sound[write.Node], write.Span)
			if write.Outcome == judge.Unknown && len(e.Final) > 0 {
				w.story.count(map[bool]string{true: unknownApplied, false: unknownAbsent}[e.Final[0].Value == write.Value])
			}
		}
		e.Writes = slices.DeleteFunc(e.Writes, func(write judge.Write) bool { return !write.Owed && strings.HasPrefix(write.Response, unsent) })
		if len(e.Writes) == 0 {
			continue
		}
		if e.isConfig {
			w.applyRestores(&e.Key)
		}
		report.Writes(&e.Key)
		for _, read := range e.unanswered {
			if report.Waive(judge.Durable, 1); within(sound[read.Node], read.Span) {
				report.Check(judge.Available, false, "%s failed a read of %s at %v", read.Node, e.Name, read.Span)
			}
		}
	}
	w.judgeGuests(report, sound)
}

func (w *world) applyRestores(k *judge.Key) {
	for _, r := range w.timeline.restores {
		k.Restore(r.save, r.restore)
	}
}

// That both occur shows that faults meet writes on their way.
const unknownApplied, unknownAbsent = "a write of unknown outcome takes effect", "a write of unknown outcome does not"
