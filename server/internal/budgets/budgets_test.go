package budgets

import (
	"context"
	"maps"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// peers are the responses of the other members, by topic.
type peers map[string]map[string][]byte

func (peers) ID() string { return "own" }

func (peers) Members() []report.Member {
	return []report.Member{{ID: "own"}, {ID: "new"}, {ID: "older"}, {ID: "stopped"}, {ID: "never heard"}}
}

func (p peers) QueryPeers(_ context.Context, topic string, _ []byte) map[string][]byte {
	return p[topic]
}

func TestRooms_FallBackOnTheLastBudget(t *testing.T) {
	state := fsm.New(fsm.Options{})
	defer state.Close()
	cluster := peers{Topic: {"stopped": []byte("30")}}
	m := New(cluster, Memory{Budget: 1, Replica: new(replica)}, admission.New(state.Meter(), admission.Budget{}, prometheus.NewRegistry()))
	m.Refresh(t.Context())
	cluster[Topic] = map[string][]byte{"new": []byte("1"), "older": []byte("20")}
	cluster[RoomTopic] = map[string][]byte{"new": []byte("70")}
	want := map[string]int64{"own": 50, "new": 70, "older": 40, "stopped": 60, "never heard": 0}
	if got := m.Rooms(t.Context(), 50); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
