package backups

import (
	"context"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// warnOfLostDrafts comes before the question, because the undo file does not hold drafts either.
func warnOfLostDrafts(ctx context.Context, s *cli.Session, backup, live archive.Contents) {
	if archive.KeepsDrafts(backup, live) {
		return
	}
	var page apiv1.Page[apiv1.ConfigDraft]
	err := s.API.Get(ctx, api.Path("configs", "drafts"), api.Query("limit", "1"), &page)
	if err == nil && page.Total > 0 { // the result of the restore counts them in any case
		s.Note("Warning: the restore drops %s of configurations, and the undo file brings none back.", output.Count(page.Total, "draft"))
	}
}
