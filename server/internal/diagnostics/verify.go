package diagnostics

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxDiffering bounds the services that a verification names.
const maxDiffering = 100

// Verify compares the digests of all members at the index that this node has applied. Only
// if they differ does each member hash its services and configurations.
func (n Node) Verify(ctx context.Context) apiv1.Verification {
	v := apiv1.Verification{Index: n.State.Applied(), Services: []apiv1.ServiceKey{}}
	began := n.Now().UnixMilli()
	digests := askAll[apiv1.NodeDigest](ctx, n, question{Kind: askDigest, Index: v.Index})
	distinct := map[string]bool{}
	for _, id := range n.memberIDs() {
		v.Nodes = append(v.Nodes, cmp.Or(digests[id], apiv1.NodeDigest{ID: id, Error: "did not answer"}))
		distinct[digests[id].Digest] = true
	}
	delete(distinct, "")
	if v.Equal = len(distinct) <= 1; v.Equal {
		return v
	}
	lists := askAll[[]serviceDigest](ctx, n, question{Kind: askServices})
	maps.DeleteFunc(lists, func(id string, _ []serviceDigest) bool { return digests[id].Digest == "" })
	for _, k := range differing(lists, v.Index) {
		v.Services = append(v.Services, apiv1.ServiceKey{Namespace: k.Namespace, Group: k.Group(), Service: k.FullName()})
	}
	v.Configs = n.differingConfigs(ctx, digests, began)
	return v
}

func (n Node) digest(ctx context.Context, index uint64) apiv1.NodeDigest {
	answer := apiv1.NodeDigest{ID: n.Cluster.ID()}
	if err := n.State.WaitApplied(ctx, index); err != nil {
		answer.Error = fmt.Sprintf("is behind, at index %d", n.State.Applied())
	} else if d, found := n.State.DigestAt(index); found {
		answer.Digest = hex.EncodeToString(d[:])
	} else {
		answer.Error = fmt.Sprintf("keeps no digest of that index, and is at index %d", n.State.Applied())
	}
	return answer
}

type serviceDigest struct {
	Key      registry.ServiceKey `json:"key"`
	Revision uint64              `json:"revision"`
	Digest   string              `json:"digest"`
}

func (n Node) services() (list []serviceDigest) {
	n.ServiceDigests(func(svc *registry.Service, d registry.Digest) {
		list = append(list, serviceDigest{svc.Key, svc.Revision, hex.EncodeToString(d[:])})
	})
	return list
}

// differing returns the services that some member lacks or hashes differently. Members take
// their lists at different moments after index, so a service that changed since proves nothing.
func differing(lists map[string][]serviceDigest, index uint64) (keys []registry.ServiceKey) {
	copies := map[registry.ServiceKey][]serviceDigest{}
	for _, list := range lists {
		for _, s := range list {
			copies[s.Key] = append(copies[s.Key], s)
		}
	}
	for key, all := range copies {
		changed := slices.ContainsFunc(all, func(s serviceDigest) bool { return s.Revision > index })
		if !changed && (len(all) < len(lists) || len(slices.Compact(all)) > 1) {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, registry.ServiceKey.Compare)
	return keys[:min(len(keys), maxDiffering)]
}
