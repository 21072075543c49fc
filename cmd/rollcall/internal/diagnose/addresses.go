package diagnose

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
)

// checkAddresses fails if the addresses that the command was given lead to several clusters.
func checkAddresses(ctx context.Context, c *api.Client) (findings []finding) {
	clusters, refused := c.Clusters(ctx)
	if problem := mixedClusters(clusters); problem != "" {
		findings = append(findings, finding{"addresses", "", failed, problem,
			"name only one cluster's nodes in --addr or the context, and in the clients' server lists; " +
				"if they are meant to be one cluster, run rollcall doctor with each address alone"})
	}
	for _, address := range refused {
		findings = append(findings, finding{"addresses", "", warned, "not checked: " + address + " refused the request, so its cluster is unknown",
			"log in; if only some addresses accept the login, they may belong to different clusters"})
	}
	return findings
}

// mixedClusters says which address is in which cluster. It is empty unless there are several.
func mixedClusters(clusters map[string][]string) string {
	if len(clusters) < 2 {
		return ""
	}
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(clusters)) {
		parts = append(parts, strings.Join(clusters[id], ", ")+" in cluster "+id)
	}
	return "the addresses belong to different clusters: " + strings.Join(parts, "; ")
}
