package simulation

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// write is an instance or a configuration that no other write names.
type write struct {
	judge.Write
	node             int
	isConfig, unsent bool
	// witness gets a linearizable read. unanswered is the time of that if it failed.
	witness    int
	unanswered judge.Span
	target     string // reads it, and with more parameters creates it
}

// writers write through all nodes over HTTP, and never repeat a write. They are safe for concurrent use.
type writers struct {
	client  *http.Client
	nodes   int
	running sync.WaitGroup

	mu     sync.Mutex
	writes []*write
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
	w := &write{node: node, isConfig: r.IntN(3) == 0}
	ws.mu.Lock()
	number := len(ws.writes)
	ws.writes = append(ws.writes, w)
	ws.mu.Unlock()
	var more string
	if w.isConfig {
		w.Name = fmt.Sprint("key-", number)
		w.target, more = "/nacos/v1/cs/configs?group=ledger&dataId="+w.Name, "&content=written"
	} else {
		w.Name = fmt.Sprintf("127.1.%d.%d", number/250, 1+number%250)
		w.target, more = "/nacos/v1/ns/instance?serviceName=ledger&port=80&ip="+w.Name, "&"+cluster.Lasting
		if r.IntN(10) == 0 {
			w.BadInput, more = "heavy", more+"&weight=heavy"
		}
	}
	w.witness = r.IntN(ws.nodes)
	ws.running.Go(func() { ws.send(w, more) })
}

func (ws *writers) send(w *write, more string) {
	w.Node, w.From = nodeID(w.node), time.Now()
	status, body, err := request(context.Background(), ws.client, http.MethodPost, w.node, w.target+more)
	w.To, w.Response = time.Now(), fmt.Sprint(status, " ", body)
	dial, isOp := errors.AsType[*net.OpError](err)
	switch {
	case isOp && dial.Op == "dial":
		w.Outcome, w.Response, w.unsent = judge.Refused, err.Error(), true
	case err != nil:
		w.Outcome, w.Response = judge.Unknown, err.Error()
	case strings.Contains(body, "outcome unknown"):
		w.Outcome = judge.Unknown
	case status != http.StatusOK:
		w.Outcome = judge.Refused
	default:
		w.Outcome = judge.Acknowledged
		w.Reads = ws.read(w, w.node, "")
		asked := time.Now()
		witnessed := ws.read(w, w.witness, "&consistency=linearizable")
		if w.Reads = append(w.Reads, witnessed...); witnessed == nil {
			w.unanswered = judge.Span{From: asked, To: time.Now()}
		}
	}
}

// read returns nothing if the node gives no verdict.
func (ws *writers) read(w *write, node int, more string) []judge.Read {
	status, _, err := request(context.Background(), ws.client, http.MethodGet, node, w.target+more)
	if err != nil || status == http.StatusServiceUnavailable || status == http.StatusGatewayTimeout {
		return nil
	}
	return []judge.Read{{Node: nodeID(node), Shown: status == http.StatusOK}}
}

// audit asks nodes for every write, all at once and from their own hosts.
func (ws *writers) audit(story *story, nodes []int) {
	for _, node := range nodes {
		local := writers{client: httpFrom(nodeHost(node), 5*time.Second)}
		_, ledger, err := request(context.Background(), local.client, http.MethodGet, node, "/nacos/v1/ns/instance/list?serviceName=ledger")
		for _, w := range ws.writes {
			if w.isConfig {
				w.Final = append(w.Final, local.read(w, node, "")...)
			} else {
				w.Final = append(w.Final, judge.Read{Node: nodeID(node), Shown: strings.Contains(ledger, `"ip":"`+w.Name+`"`)})
			}
		}
		if err != nil {
			story.check(judge.Available, false, "%s does not respond at the end: %v", nodeID(node), err)
		}
		local.client.CloseIdleConnections()
	}
	for _, w := range ws.writes {
		if len(w.Final) < len(nodes) {
			story.check(judge.Available, false, "not every node says at the end whether it has %v", w.Write)
		}
	}
}

func (w *world) judgeWrites(report *judge.Report) {
	sound := map[int][]judge.Span{}
	for _, node := range w.everyNode() {
		sound[node] = w.member(node)
	}
	var writes []judge.Write
	for _, write := range w.writers.writes {
		write.Owed = within(sound[write.node], write.Span)
		for _, r := range w.timeline.restores {
			write.Replaced = write.Replaced || write.isConfig && overlap(judge.Span{From: r.save.From, To: r.restore.To}, write.Span)
			write.Undone = write.Undone || write.isConfig && write.Outcome == judge.Acknowledged && write.From.After(r.save.To) && write.To.Before(r.restore.From)
		}
		if write.Owed || !write.unsent {
			writes = append(writes, write.Write)
		}
		if within(sound[write.witness], write.unanswered) {
			report.Check(judge.Available, false, "%s failed a linearizable read at %v", nodeID(write.witness), write.unanswered)
		}
		if write.Outcome == judge.Unknown && len(write.Final) > 0 {
			w.story.count(map[bool]string{true: unknownApplied, false: unknownAbsent}[write.Final[0].Shown])
		}
	}
	report.Writes(writes)
}

// That both occur shows that faults meet writes on their way.
const unknownApplied, unknownAbsent = "a write of unknown outcome takes effect", "a write of unknown outcome does not"
