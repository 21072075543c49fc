package peers

import (
	"context"
	"reflect"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

func TestLeaseCheckpoints_AreAskedForAndToldOff(t *testing.T) {
	ref := registry.LeaseRef{Number: 5, Grant: registry.Position{Index: 8, Seq: 2}}
	notes := liveness.SilentNotes{Term: 3, Age: 700, Leases: []liveness.SilentLease{{LeaseRef: ref, Age: 9000, Given: 4000}}}
	var renewed [][]registry.LeaseRef
	handlers := map[string]func(context.Context, []byte) ([]byte, error){
		TopicSilent:  AnswerSilent(func() liveness.SilentNotes { return notes }),
		TopicRenewed: AnswerRenewed(func(refs []registry.LeaseRef) { renewed = append(renewed, refs) }),
	}
	peers := Leases{Log: hclog.NewNullLogger(), Query: func(ctx context.Context, topic string, payload []byte) map[string][]byte {
		answer, err := handlers[topic](ctx, payload)
		if err != nil {
			t.Errorf("%s: %v", topic, err)
		}
		return map[string][]byte{"n2": answer, "n3": {0xff}} // n3 answers nonsense
	}}
	if got := peers.AskSilent(t.Context()); len(got) != 1 || !reflect.DeepEqual(got[0], notes) {
		t.Errorf("got %+v", got)
	}
	peers.TellRenewed(t.Context(), []registry.LeaseRef{ref})
	if len(renewed) != 1 || len(renewed[0]) != 1 || renewed[0][0] != ref {
		t.Errorf("told of %+v", renewed)
	}
	nonsense := AnswerRenewed(func([]registry.LeaseRef) { t.Error("nonsense was handed on") })
	if _, err := nonsense(t.Context(), []byte{0xff}); err == nil {
		t.Error("nonsense was taken")
	}
}
