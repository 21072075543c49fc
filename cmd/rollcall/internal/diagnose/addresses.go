package diagnose

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
)

// checkAddresses fails if the addresses that the command was given lead to several clusters.
func checkAddresses(ctx context.Context, c *api.Client) []finding {
	clusters, refused, unchecked := c.Clusters(ctx)
	problem := mixedClusters(clusters, refused)
	if problem == "" && len(unchecked) > 0 {
		return []finding{{"addresses", "", warned, "not checked without a login: the cluster of " + strings.Join(unchecked, ", "),
			"run rollcall login --user admin"}}
	}
	if problem == "" {
		return nil
	}
	return []finding{{"addresses", "", failed, problem,
		"name only one cluster's nodes in --addr or the context, and in the clients' server lists; " +
			"if they are meant to be one cluster, run rollcall doctor with each address alone"}}
}

// mixedClusters says which address is in which cluster. It is empty if nothing shows that there are several.
// A closed cluster does not tell its id to a stranger, but the members of one cluster accept the same logins.
func mixedClusters(clusters map[string][]string, refused []string) string {
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(clusters)) {
		parts = append(parts, strings.Join(clusters[id], ", ")+" in cluster "+id)
	}
	switch {
	case len(parts) > 1:
		return "the addresses belong to different clusters: " + strings.Join(parts, "; ")
	case len(parts) == 1 && len(refused) > 0:
		return "the addresses belong to different clusters, or only some have accounts: this caller is refused by " +
			strings.Join(refused, ", ") + ", but accepted by " + parts[0]
	}
	return ""
}
