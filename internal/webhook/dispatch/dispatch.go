// Package dispatch is the leader's work for webhooks: it keeps the outbox's list of them equal to the settings,
// reports members that fall silent, and delivers. Nothing else waits for it.
package dispatch

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
	"github.com/rollcall-io/rollcall/internal/webhook/render"
)

// pollEvery is how often the leader looks into the outbox. Polling keeps all work of webhooks out of Apply.
const pollEvery = 200 * time.Millisecond

// State is the part of fsm.FSM that is used here.
type State interface {
	ClusterID() string
	ReadOutbox(func(*outbox.Outbox))
}

// Cluster is the part of raftnode.Node that is used here.
type Cluster interface {
	ID() string
	Leader() (id string, term uint64, self bool)
	Members() []report.Member
	ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error)
	QueryLeader(ctx context.Context, topic string, payload []byte) ([]byte, error)
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
}

// Options make a Dispatcher. Only ExternalURL and Metrics may be zero.
type Options struct {
	// Settings must be valid.
	Settings    webhook.Settings
	ExternalURL string
	State       State
	Cluster     Cluster
	Client      *webhook.Client
	Log         hclog.Logger
	Metrics     prometheus.Registerer
}

// Dispatcher is one node's part in webhooks. It is safe for concurrent use.
type Dispatcher struct {
	opts    Options
	targets []*target
}

// New starts nothing and opens nothing.
func New(o Options) *Dispatcher {
	d := &Dispatcher{opts: o}
	for _, h := range o.Settings.Hooks {
		d.targets = append(d.targets, newTarget(h))
	}
	if o.Metrics != nil {
		o.Metrics.MustRegister(collector{d})
	}
	return d
}

// Unstored returns the commands that store the webhooks of the settings which the outbox lacks, or has with another filter.
func (d *Dispatcher) Unstored() (commands []command.Command) {
	for _, t := range d.targets {
		c := t.subscription()
		if b, stored := d.backlog(t.Name, 0); !stored || !b.Equal(c.Filter) {
			commands = append(commands, c)
		}
	}
	return commands
}

// Lead does the work of one term, and returns when ctx has ended and all of that has stopped.
func (d *Dispatcher) Lead(ctx context.Context, term uint64) {
	// Only a leader adds a webhook, so none can appear during this term.
	if len(d.targets) == 0 && len(d.stored()) == 0 {
		return
	}
	defer d.opts.Client.CloseIdle()
	var jobs sync.WaitGroup
	for _, t := range d.targets {
		jobs.Go(func() { (&sender{Dispatcher: d, target: t, term: term}).run(ctx) })
	}
	jobs.Go(func() { (&watcher{Dispatcher: d, term: term}).run(ctx) })
	jobs.Wait()
}

func (d *Dispatcher) stored() (hooks []outbox.Hook) {
	d.opts.State.ReadOutbox(func(o *outbox.Outbox) { hooks = o.Hooks() })
	return hooks
}

func (d *Dispatcher) backlog(name string, limit int) (b outbox.Backlog, found bool) {
	d.opts.State.ReadOutbox(func(o *outbox.Outbox) { b, found = o.Backlog(name, limit) })
	return b, found
}

// find is nil if the settings lack the webhook.
func (d *Dispatcher) find(name string) *target {
	for _, t := range d.targets {
		if t.Name == name {
			return t
		}
	}
	return nil
}

func (d *Dispatcher) source() render.Source {
	return render.Source{ClusterID: d.opts.State.ClusterID(), ExternalURL: d.opts.ExternalURL}
}
