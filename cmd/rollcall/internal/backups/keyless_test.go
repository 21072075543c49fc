package backups

import (
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestRestore_AnnouncesTheUsersOfABackupWithoutASigningKey(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := newSite(t, nil)
		const restore = "backup restore ../../../../test/integration/backup/testdata/keyless-1.4.0.rcbak --undo-file $DIR/undo"
		s.Fails(restore, cli.ExitFailure, "accounts are replaced too")
		s.Fails(restore+" --yes", 0, "ann")
	})
}
