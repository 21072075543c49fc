package diagnostics

import (
	"context"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// pair is a cluster of node n1 and its peer n2.
type pair struct {
	Cluster
	peer Node
}

func (pair) ID() string { return "n1" }

func (p pair) QueryPeers(ctx context.Context, _ string, question []byte) map[string][]byte {
	response, _ := p.peer.Answer(ctx, question)
	return map[string][]byte{"n2": response}
}

// holding is a node whose configurations have, by dataId, a number that is both their time and their digest.
func holding(configs map[string]byte) Node {
	return Node{ConfigDigests: func(selects func(config.Key) bool, visit func(*config.Config, registry.Digest)) {
		for dataID, n := range configs {
			if k := config.NewKey("dev", "g", dataID); selects(k) {
				visit(&config.Config{Key: k, Versions: []*config.Version{{Time: int64(n)}}}, registry.Digest{n})
			}
		}
	}}
}

func TestDifferingConfigs_IgnoresThoseThatChangedMeanwhile(t *testing.T) {
	n := holding(map[string]byte{"equal": 1, "other": 1, "missing": 1, "busy": 1})
	n.Cluster = pair{peer: holding(map[string]byte{"equal": 1, "other": 2, "busy": 11, "new": 12})}
	got := n.differingConfigs(t.Context(), map[string]apiv1.NodeDigest{"n1": {Digest: "a"}, "n2": {Digest: "b"}}, 10)
	want := []apiv1.ConfigKey{{Namespace: "dev", Group: "g", DataID: "missing"}, {Namespace: "dev", Group: "g", DataID: "other"}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
