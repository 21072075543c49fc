package dispatch

import (
	"context"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// world is three members with one outbox and one receiver, in virtual time.
type world struct {
	t    *testing.T
	stop func()

	mu       sync.Mutex
	box      outbox.Outbox
	leader   string
	members  map[string]*Dispatcher // nil while down
	commits  int
	respond  func(body string) (status int, response string)
	requests []received
}

type received struct {
	at       time.Time
	id, body string
	status   int
}

type noDigest struct{}

func (noDigest) Add(outbox.Record)  {}
func (noDigest) Drop(outbox.Record) {}

// newWorld gives all members a webhook called ops, and lets n1 lead.
func newWorld(t *testing.T, format string) *world {
	w := &world{t: t, stop: func() {}, members: map[string]*Dispatcher{}}
	w.responds(http.StatusOK, `{"errcode":0}`)
	for _, id := range []string{"n1", "n2", "n3"} {
		w.start(id, w.hook(format))
	}
	t.Cleanup(func() { w.stop() })
	w.elect("n1")
	return w
}

func (w *world) hook(format string) webhook.Hook {
	h := webhook.Hook{Name: "ops", Format: format, URLFile: filepath.Join(w.t.TempDir(), "url"), SecretFile: filepath.Join(w.t.TempDir(), "key")}
	for path, content := range map[string]string{h.URLFile: "http://127.0.0.1/", h.SecretFile: "whsec_" + strings.Repeat("A", 32)} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			w.t.Fatal(err)
		}
	}
	return h
}

func (w *world) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

func (w *world) start(id string, hooks ...webhook.Hook) {
	d := New(Options{Settings: webhook.Settings{Hooks: hooks}, State: w, Cluster: member{w, id}, Client: webhook.NewClient(w), Log: hclog.NewNullLogger()})
	w.locked(func() { w.members[id] = d })
}

func (w *world) node(id string) (d *Dispatcher) {
	w.locked(func() { d = w.members[id] })
	return d
}

// elect ends the present term, and gives the new leader a moment.
func (w *world) elect(id string) {
	w.stop()
	w.locked(func() { w.leader = id })
	ctx, cancel := context.WithCancel(context.Background())
	var job sync.WaitGroup
	d := w.node(id)
	job.Go(func() { d.Lead(ctx, 1) })
	w.stop = func() { cancel(); job.Wait() }
	time.Sleep(time.Millisecond)
}

func (w *world) responds(status int, response string) {
	w.locked(func() { w.respond = func(string) (int, string) { return status, response } })
}

func (w *world) happen(n int, reason string) {
	w.locked(func() {
		for range n {
			w.box.Append(noDigest{}, outbox.Event{Stamp: outbox.Stamp{Time: time.Now().UnixMilli()}, Kind: outbox.ConfigChanged, Reason: reason})
		}
	})
}

// take returns the requests since the last call.
func (w *world) take() (all []received) {
	w.locked(func() { all, w.requests = w.requests, nil })
	return all
}

// RoundTrip takes 10 ms, and the request counts even if its sender is gone by then.
func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	var status int
	var response string
	w.locked(func() {
		status, response = w.respond(string(body))
		w.requests = append(w.requests, received{time.Now(), r.Header.Get("webhook-id"), string(body), status})
	})
	if !clock.Sleep(r.Context(), 10*time.Millisecond) {
		return nil, r.Context().Err()
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(response))}, nil
}

func (w *world) ClusterID() string                    { return "c1" }
func (w *world) ReadOutbox(read func(*outbox.Outbox)) { w.locked(func() { read(&w.box) }) }

type member struct {
	*world
	id string
}

func (m member) ID() string { return m.id }

func (m member) Leader() (id string, term uint64, self bool) {
	m.locked(func() { id = m.leader })
	return id, 1, id == m.id
}

func (m member) Members() (all []report.Member) {
	m.locked(func() {
		for _, id := range slices.Sorted(maps.Keys(m.members)) {
			all = append(all, report.Member{ID: id})
		}
	})
	return all
}

func (m member) ProposeAsLeader(ctx context.Context, _ uint64, cmd command.Command) (_ command.Result, err error) {
	if ctx.Err() != nil {
		return command.Result{}, registry.ErrNotLeader
	}
	m.locked(func() {
		m.commits++
		switch c := cmd.(type) {
		case outbox.Subscribe:
			_, err = m.box.Subscribe(noDigest{}, c)
		case outbox.Advance:
			_, err = m.box.Advance(noDigest{}, c, true)
		case outbox.Sighting:
			m.box.Sight(noDigest{}, c, outbox.Stamp{})
		}
	})
	if err != nil {
		m.t.Errorf("%+v: %v", cmd, err)
	}
	return command.Result{}, err
}

func (m member) QueryLeader(ctx context.Context, topic string, question []byte) ([]byte, error) {
	id, _, _ := m.Leader()
	switch leader := m.node(id); {
	case leader == nil:
		return nil, registry.ErrNoLeader
	case topic == TopicTest:
		return leader.AnswerTest(ctx, question)
	case topic == TopicSkip:
		return leader.AnswerSkip(ctx, question)
	default:
		return leader.AnswerStatus(ctx, question)
	}
}

func (m member) QueryPeers(ctx context.Context, _ string, _ []byte) map[string][]byte {
	answers := map[string][]byte{}
	for _, other := range m.Members() {
		if d := m.node(other.ID); d != nil && other.ID != m.id {
			answers[other.ID], _ = d.AnswerNames(ctx, nil)
		}
	}
	return answers
}
