package api

import (
	"context"
	"errors"
	"sync"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Clusters asks all addresses at once, if there are several, and returns them by the id of their cluster. It leaves out an
// address that is down or whose node has no cluster yet. refused are those that did not accept the caller.
// remote are the addresses that want a login only because the caller is on another machine, which says nothing of their cluster.
func (c *Client) Clusters(ctx context.Context) (clusters map[string][]string, refused, remote []string) {
	if len(c.bases) < 2 {
		return nil, nil, nil
	}
	statuses := make([]apiv1.Status, len(c.bases))
	errs := make([]error, len(c.bases))
	var asking sync.WaitGroup
	for node := range c.bases {
		asking.Go(func() { errs[node] = c.only(node).Do(ctx, Request{Path: Path("status"), Local: true}, &statuses[node]) })
	}
	asking.Wait()
	clusters = map[string][]string{}
	for node, base := range c.bases {
		if refusal, is := errors.AsType[*Error](errs[node]); is && refusal.Remote {
			remote = append(remote, base)
		} else if IsDenied(errs[node]) {
			refused = append(refused, base)
		} else if id := statuses[node].ClusterID; id != "" {
			clusters[id] = append(clusters[id], base)
		}
	}
	return clusters, refused, remote
}
