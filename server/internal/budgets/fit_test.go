package budgets

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
)

type replica struct {
	loading error
	bytes   int64
}

func (r *replica) Ready() error      { return r.loading }
func (r *replica) StateBytes() int64 { return r.bytes }

const small, large = 30 << 20, 700 << 20 // the automatic budgets of 100 MiB and of about 2 GiB

// smallNode has 100 MiB, and two members that respond with the budget others.
func smallNode(t *testing.T, budget, others int64, r *replica) (*Members, *strings.Builder) {
	state, log := fsm.New(fsm.Options{}), new(strings.Builder)
	t.Cleanup(state.Close)
	both := func(n int64) map[string][]byte {
		return map[string][]byte{"new": strconv.AppendInt(nil, n, 10), "older": strconv.AppendInt(nil, n, 10)}
	}
	own := Memory{Limit: memlimit.Limit{Bytes: 100 << 20, Source: "cgroup"}, Budget: budget, Replica: r, Log: hclog.New(&hclog.LoggerOptions{Output: log})}
	m := New(peers{Topic: both(others), RoomTopic: both(2 * others)}, own, admission.New(state.Meter(), admission.Budget{}, prometheus.NewRegistry()))
	m.checkFit(t.Context())
	return m, log
}

func TestTooLittleMemory_StaysWithOneNode(t *testing.T) {
	type outcome struct {
		logs, ready, tellsBudget bool
		enforces                 int64
	}
	for what, row := range map[string]struct {
		budget, others int64
		replica        replica
		want           outcome
	}{
		"it fits":               {small, large, replica{nil, small}, outcome{false, true, true, small}},
		"still loading":         {small, large, replica{errors.New("starting"), 1}, outcome{false, true, false, small}},
		"alone too small":       {small, large, replica{nil, small + 1}, outcome{true, false, false, large}},
		"most are too small":    {small, small, replica{nil, small + 1}, outcome{true, true, true, small}},
		"others are overdrawn":  {small, large, replica{nil, large + 1}, outcome{true, false, false, large}},
		"no other budget":       {small, 0, replica{nil, small + 1}, outcome{true, false, false, small}},
		"a low budget by hand":  {1 << 20, large, replica{nil, 2 << 20}, outcome{false, true, true, 1 << 20}},
		"a high budget by hand": {50 << 20, large, replica{nil, 45 << 20}, outcome{false, true, true, 50 << 20}},
		"no budget, no room":    {0, large, replica{nil, 70 << 20}, outcome{true, false, true, large}},
	} {
		m, log := smallNode(t, row.budget, row.others, &row.replica)
		got := outcome{strings.Contains(log.String(), "limit of 100 MiB (cgroup)"), m.TooSmall() == nil, m.Answer() != nil, m.Refresh(t.Context()).Bytes}
		if got != row.want {
			t.Errorf("%s: got %+v, want %+v", what, got, row.want)
		}
	}
}

func TestNodeThatHasFitted_StaysReadyAndKeepsItsBudget(t *testing.T) {
	r := &replica{bytes: 2 * small}
	m, _ := smallNode(t, small, large, r)
	for _, r.bytes = range []int64{small, small + 1} {
		if err, budget := m.TooSmall(), m.Refresh(t.Context()); err != nil || budget.Bytes != small {
			t.Errorf("with %d bytes: %v, %+v", r.bytes, err, budget)
		}
	}
}
