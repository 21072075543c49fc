package diagnostics

import (
	"slices"
	"testing"
)

func TestClustersIn_ReadsBothRefusalsOfAnotherCluster(t *testing.T) {
	for refusal, want := range map[string][]string{
		"refused: node n2 is of cluster ab12, node n1 of cluster cd34": {"ab12", "cd34"},
		"a recovery replaced it; node n2 is of cluster ab12":           {"ab12"},
		"connection refused": nil,
	} {
		if got := clustersIn(refusal); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", refusal, got, want)
		}
	}
}
