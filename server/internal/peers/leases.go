package peers

import (
	"context"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// The topics under which nodes hand the age of leases over.
const (
	// TopicSilent asks for what a node knows of silent leases; the question is empty.
	TopicSilent = "silent"
	// TopicRenewed tells of leases that were renewed; the answer is empty.
	TopicRenewed = "renewed"
)

// Leases speaks with other nodes' monitors over the peer port. It is health.Peers.
type Leases struct {
	// Query is raftnode.Node.QueryPeers.
	Query func(ctx context.Context, topic string, payload []byte) map[string][]byte
	Log   hclog.Logger
}

// AskSilent is health.Peers. Who answers nonsense is left out.
func (p Leases) AskSilent(ctx context.Context) []liveness.SilentNotes {
	var all []liveness.SilentNotes
	for id, answer := range p.Query(ctx, TopicSilent, nil) {
		notes, err := peermsg.DecodeSilentNotes(answer)
		if err != nil {
			p.Log.Warn("answer about silent leases not taken", "peer", id, "err", err)
			continue
		}
		all = append(all, notes)
	}
	return all
}

// TellRenewed is health.Peers.
func (p Leases) TellRenewed(ctx context.Context, refs []registry.LeaseRef) {
	notes := liveness.SilentNotes{Leases: make([]liveness.SilentLease, len(refs))}
	for i, ref := range refs {
		notes.Leases[i].LeaseRef = ref
	}
	payload, err := peermsg.EncodeSilentNotes(notes)
	if err != nil {
		p.Log.Error("renewed leases not told", "err", err)
		return
	}
	p.Query(ctx, TopicRenewed, payload)
}

// AnswerSilent makes the answer to TopicSilent of what the node knows.
func AnswerSilent(known func() liveness.SilentNotes) func(context.Context, []byte) ([]byte, error) {
	return func(context.Context, []byte) ([]byte, error) { return peermsg.EncodeSilentNotes(known()) }
}

// AnswerRenewed hands the leases of TopicRenewed on.
func AnswerRenewed(take func([]registry.LeaseRef)) func(context.Context, []byte) ([]byte, error) {
	return func(_ context.Context, payload []byte) ([]byte, error) {
		notes, err := peermsg.DecodeSilentNotes(payload)
		if err != nil {
			return nil, err
		}
		refs := make([]registry.LeaseRef, len(notes.Leases))
		for i, l := range notes.Leases {
			refs[i] = l.LeaseRef
		}
		take(refs)
		return nil, nil
	}
}
