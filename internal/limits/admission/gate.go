// Package admission decides on the leader whether a command may grow the state: by the state budget,
// which protects the memory of the nodes, and by the quotas of namespaces. Apply knows of it only the
// bounds that it adds to writes of configurations.
// It starts no goroutines.
package admission

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// State is the applied state; fsm.Meter is one.
type State interface {
	// Summary must be cheap, and cover an entry before its commands have their results.
	Summary() *usage.Summary
	Inspect(func(usage.View))
}

// Gate admits or refuses commands, and counts those that it has admitted until they are applied.
// It is safe for concurrent use. A nil Gate admits everything.
type Gate struct {
	// Log hears of refusals. Set it before the first Admit.
	Log hclog.Logger

	state    State
	budget   atomic.Pointer[Budget]
	refusals *prometheus.CounterVec
	// unchecked bounds the bytes of the commands in flight that were admitted without a look at the state.
	unchecked atomic.Int64
	marks     marks

	mu       sync.Mutex // taken before the state's lock
	inFlight inFlight
	logged   time.Time
}

// logEvery is the least time between two log lines about refusals.
const logEvery = 10 * time.Second

// New makes a gate with this node's own budget, and registers its metrics with reg unless that is nil.
func New(state State, own Budget, reg prometheus.Registerer) *Gate {
	g := &Gate{Log: hclog.NewNullLogger(), state: state, inFlight: newInFlight(), refusals: newMetrics(state, own, reg)}
	g.SetBudget(own)
	return g
}

// SetBudget replaces the budget that is enforced.
func (g *Gate) SetBudget(b Budget) { g.budget.Store(&b) }

// Ticket stands for an admitted command. The zero value stands for one that needs no room.
type Ticket struct {
	gate      *Gate
	unchecked int64
	checked   *flight
	adds      int64 // the bytes that a checked command adds to what its client holds
	bounded   *config.Write
	batch     *batchTicket
}

// Amended is what must go into the log in place of the admitted command, if anything.
func (t Ticket) Amended() (c command.Command, amended bool) {
	if t.batch != nil && t.batch.refusals != nil {
		return t.batch.admitted, true
	}
	if t.bounded == nil || len(t.bounded.Bounds) == 0 {
		return nil, false
	}
	return *t.bounded, true
}

// Release says, once, that the command has been applied or will not be.
func (t Ticket) Release() {
	switch {
	case t.checked != nil:
		t.gate.mu.Lock()
		defer t.gate.mu.Unlock()
		t.gate.inFlight.remove(t.checked)
	case t.unchecked != 0:
		t.gate.unchecked.Add(-t.unchecked)
	case t.batch != nil:
		for _, one := range t.batch.tickets {
			one.Release()
		}
	}
}

// Admit decides on a command. A refusal names the limit. It is a registry.ErrTooManyInstances, which
// members of every version answer as final and which no SDK takes for a failure of its node. A client
// that comes back and only has to wait for old claims to end gets a registry.ErrOverloaded.
// A command.PublishBatch goes through AdmitBatch instead.
func (g *Gate) Admit(c command.Command) (Ticket, *registry.Error) { return g.admit(c, 0) }

// admit is Admit for a client that holds some bytes more than the state shows.
func (g *Gate) admit(c command.Command, ahead int64) (Ticket, *registry.Error) {
	if g == nil {
		return Ticket{}, nil
	}
	namespace, most, known := usage.Most(c)
	if !known {
		return g.check(c, ahead)
	}
	w, writesConfigs := c.(config.Write)
	if most == 0 && writesConfigs {
		return g.boundDeletion(w), nil
	}
	if most == 0 {
		return Ticket{}, nil
	}
	most = g.state.Summary().WithBorrowers(namespace, most)
	// What is in flight is read before the state: a command that is applied in between counts twice.
	inFlight := g.unchecked.Add(most) + g.inFlight.bytes.Load()
	summary := g.state.Summary()
	limited := summary.Quotas.Get(namespace).Limit != registry.Amount{}
	if !limited && !limitsConfigs(summary.Quotas, w) && g.budget.Load().openToAll(summary.Bytes+inFlight) {
		ticket := Ticket{gate: g, unchecked: most}
		if writesConfigs {
			ticket.bounded = g.boundHistory(w, summary)
		}
		return ticket, nil
	}
	g.unchecked.Add(-most)
	return g.check(c, ahead)
}

// check decides on a command by what it would add to the state.
func (g *Gate) check(c command.Command, ahead int64) (ticket Ticket, err *registry.Error) {
	var d usage.Demand
	ticket, err = g.decide(c, ahead, &d)
	if err != nil && g.logDue() {
		g.Log.Warn("writes are refused", "namespace", d.Service.Namespace, "service", d.Service.Grouped, "client", d.Client.Addr, "err", err)
	}
	return ticket, err
}

func (g *Gate) logDue() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	due := time.Since(g.logged) >= logEvery
	if due {
		g.logged = time.Now()
	}
	return due
}

// decide is check without the log. It leaves the command's demand in d.
func (g *Gate) decide(c command.Command, ahead int64, d *usage.Demand) (ticket Ticket, err *registry.Error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state.Inspect(func(v usage.View) {
		*d = v.Demand(c)
		if d.Bytes() <= 0 && d.Adds.Instances <= 0 && d.Adds.Services <= 0 && d.ConfigNeeds == nil {
			return
		}
		refused, purges := g.judge(v, d, g.inFlight.beside(d, ahead))
		if refused != nil {
			if alone, _ := g.judge(v, d, pending{}); alone == nil {
				// Some of what is in flight may be in the state already.
				g.inFlight.refresh(v)
				refused, purges = g.judge(v, d, g.inFlight.beside(d, ahead))
			}
		}
		if refused != nil {
			g.refusals.WithLabelValues(refused.limit).Inc()
			err = refused.kind.Because(refused.reason).Caused(refused.kind.Cause)
			return
		}
		ticket = Ticket{gate: g, checked: g.inFlight.add(c, *d), adds: max(d.Adds.Bytes, 0)}
		if w, is := c.(config.Write); is {
			ticket.bounded = g.boundAll(w, v, purges)
		}
	})
	return ticket, err
}

// refusal is the limit that a demand exceeds, by its name in metrics, and what the client is told.
type refusal struct {
	limit, reason string
	kind          *registry.Error
}

// judge also reports whether the demand fits only if deleted configurations give way.
func (g *Gate) judge(v usage.View, d *usage.Demand, p pending) (_ *refusal, purges bool) {
	if limit, limited := g.state.Summary().Quotas.Of(d.Service.Namespace); limited {
		if refused := judgeQuota(v.Ledger(), limit, d, p.namespace); refused != nil {
			return refused, false
		}
	}
	p.bytes += g.unchecked.Load()
	if d.ConfigNeeds != nil {
		return g.judgeWrite(v, d, p)
	}
	return g.budget.Load().judge(v, d, p), false
}
