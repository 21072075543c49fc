package diagnostics

import (
	"context"
	"encoding/hex"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// configsPerPart is about how many digests one response holds. All of them could exceed the peer port's
// message size.
const configsPerPart = 25_000

type configDigest struct {
	Key    config.Key `json:"key"`
	Time   int64      `json:"time"`
	Digest string     `json:"digest"`
}

// configs hashes one of several parts of the configurations.
func (n Node) configs(part, parts uint64) (list []configDigest) {
	if n.ConfigDigests == nil {
		return nil
	}
	inPart := func(k config.Key) bool {
		h := fnv.New64a()
		h.Write([]byte(k.String()))
		return h.Sum64()%max(parts, 1) == part
	}
	n.ConfigDigests(inPart, func(c *config.Config, d registry.Digest) {
		list = append(list, configDigest{c.Key, c.Versions[len(c.Versions)-1].Time, hex.EncodeToString(d[:])})
	})
	return list
}

// differingConfigs names the configurations that some member with a digest lacks or hashes differently.
// One that was written after sinceMs proves nothing, since members respond at different moments.
func (n Node) differingConfigs(ctx context.Context, digests map[string]apiv1.NodeDigest, sinceMs int64) (keys []apiv1.ConfigKey) {
	var count uint64
	if n.ConfigDigests != nil {
		n.ConfigDigests(func(config.Key) bool { count++; return false }, nil)
	}
	var found []config.Key
	parts := count/configsPerPart + 1
	for part := range parts {
		lists := askAll[[]configDigest](ctx, n, question{Kind: askConfigs, Index: part, Parts: parts})
		maps.DeleteFunc(lists, func(id string, _ []configDigest) bool { return digests[id].Digest == "" })
		copies := map[config.Key][]configDigest{}
		for _, list := range lists {
			for _, c := range list {
				copies[c.Key] = append(copies[c.Key], c)
			}
		}
		for key, all := range copies {
			changed := slices.ContainsFunc(all, func(c configDigest) bool { return c.Time > sinceMs })
			if !changed && (len(all) < len(lists) || len(slices.Compact(all)) > 1) {
				found = append(found, key)
			}
		}
	}
	slices.SortFunc(found, config.Key.Compare)
	for _, k := range found[:min(len(found), maxDiffering)] {
		keys = append(keys, apiv1.ConfigKey(k))
	}
	return keys
}
