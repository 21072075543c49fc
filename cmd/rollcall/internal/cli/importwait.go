package cli

import (
	"context"
	"fmt"
	"net/http"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// EndImportWait follows an import of configurations. If the node has been waiting for one, it releases the hold,
// unless clients would lose their last copies by that. incomplete says why the import is not the last, or is empty.
func (s *Session) EndImportWait(ctx context.Context, incomplete string) error {
	var hold apiv1.ConfigHold
	path, release := api.Path("configs", "hold"), s.CommandLine("configs", "hold", "--release")
	switch err := s.API.Get(ctx, path, nil, &hold); {
	case api.IsNotFound(err), api.Status(err) == http.StatusForbidden: // an older node, or no administrator
		return nil
	case err != nil:
		return Exitf(ExitFailure, "the configurations are stored, but the hold on absent ones cannot be read: %v\nRun the import again", err)
	case !hold.AwaitsImport:
		return nil
	case incomplete != "":
	case len(hold.Copies) > 0:
		incomplete = fmt.Sprintf("clients listen to %s that only they have, such as %s",
			output.Count(len(hold.Copies), "configuration"), hold.Copies[0].ConfigKey)
	}
	if incomplete != "" {
		s.Note("The cluster still waits for an import, because %s. Clients get what is imported, but cannot publish, "+
			"and other configurations are unavailable. Import the rest, or run: %s", incomplete, release)
		return nil
	}
	request := api.Request{Method: http.MethodDelete, Path: path, Query: api.Query("reason", "configurations imported"), Repeatable: true}
	if err := s.API.Do(ctx, request, nil); err != nil {
		return Exitf(ExitFailure, "the configurations are stored, but the cluster may still wait for an import: %v\nRun %s", err, release)
	}
	s.Note("The cluster was waiting for this import, and now serves configurations as usual.")
	return nil
}
