package archive

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func TestKeepsAccounts_WithABackupOfTheSameOrigin(t *testing.T) {
	side := func(cluster string) Side {
		return Side{Accounts: &account.Accounts{Key: "any"}, Globals: codec.Globals{ClusterID: cluster, Level: codec.Level}}
	}
	recovered := lineage.Of("first").Next("0123456789ab")
	again := lineage.Of(recovered).Next("ba9876543210")
	for _, c := range []struct {
		backup, live string
		want         bool
	}{
		{"first", "first", true}, {"first", recovered, true}, {"first", again, true}, {recovered, again, true},
		{"first", "rebuilt", false}, {"other", recovered, false},
	} {
		if got := KeepsAccounts(side(c.backup), side(c.live), apiv1.RestoreOptions{}); got != c.want {
			t.Errorf("a backup of %s in %s: %t", c.backup, c.live, got)
		}
	}
}
