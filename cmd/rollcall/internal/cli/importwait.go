package cli

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// surveyTime is how long a node may take to collect the diagnostics of all members.
const surveyTime = 8 * time.Second

const needsAdmin = "only an administrator can turn off empty-cluster protection"

// EndImportWait follows an import of configurations. If the cluster has been waiting for one, it releases the hold,
// unless clients could lose their last copies by that. incomplete says why the import is not the last, or is empty.
// If the wait outlasts a complete import, the command goes on and fails at its end.
func (s *Session) EndImportWait(ctx context.Context, incomplete string) error {
	switch waits, obstacle, err := s.importWait(ctx); {
	case err != nil:
		return Exitf(ExitFailure, "the configurations are stored, but the state of empty-cluster protection cannot be read: %v\nRun the import again", err)
	case !waits:
		return nil
	case incomplete != "":
		s.noteStillWaits(incomplete)
		return nil
	case obstacle != "":
		s.leaveWaiting(obstacle)
		return nil
	}
	request := api.Request{Method: http.MethodDelete, Path: api.Path("configs", "hold"), Query: api.Query("reason", "configurations imported"), Repeatable: true}
	switch err := s.API.Do(ctx, request, nil); {
	case api.IsDenied(err): // an open cluster shows the hold to all
		s.leaveWaiting(needsAdmin)
		return nil
	case err != nil:
		return Exitf(ExitFailure, "the configurations are stored, but the cluster may still wait for an import: %v\nRun %s",
			err, s.CommandLine("configs", "hold", "--release"))
	}
	s.Note("The cluster was waiting for this import, and now serves configurations as usual.")
	return nil
}

// leaveWaiting lets the command go on, and fail at its end.
func (s *Session) leaveWaiting(obstacle string) {
	s.noteStillWaits(obstacle)
	s.unmet = Exitf(ExitFailure, "the configurations are stored, but the cluster still waits, because %s", obstacle)
}

// NoteImportWait is for a command that users may take for an import. It says nothing if the node cannot be asked.
func (s *Session) NoteImportWait(ctx context.Context) {
	if waits, _ := s.nodeAwaitsImport(ctx); waits {
		s.noteStillWaits("this command does not count as one")
	}
}

func (s *Session) noteStillWaits(because string) {
	s.Note("The cluster still waits for an import, because %s. Clients get what is imported, but cannot publish, and other configurations "+
		"are unavailable. As an administrator, import the rest, or run: %s", because, s.CommandLine("configs", "hold", "--release"))
}

// importWait reports whether a member waits for an import, and what, if anything, keeps this caller from ending that.
func (s *Session) importWait(ctx context.Context) (waits bool, obstacle string, err error) {
	var hold apiv1.ConfigHold
	switch err := s.API.Get(ctx, api.Path("configs", "hold"), nil, &hold); {
	case api.IsNotFound(err): // an older node
		return false, "", nil
	case api.Status(err) == http.StatusForbidden:
		waits, err = s.nodeAwaitsImport(ctx)
		return waits, needsAdmin, err
	case err != nil:
		return false, "", err
	case len(hold.Copies) > 0:
		obstacle = fmt.Sprintf("clients listen to %s that only they have, such as %s",
			output.Count(len(hold.Copies), "configuration"), hold.Copies[0].ConfigKey)
	case len(hold.Unanswered) > 0:
		obstacle = silentMembers(hold.Unanswered)
	}
	if !hold.Set || hold.AwaitsImport && obstacle != "" {
		return hold.AwaitsImport, obstacle, nil
	}
	var all apiv1.Diagnostics
	err = s.API.Do(ctx, api.Request{Method: http.MethodGet, Path: api.Path("diagnostics"), Hold: surveyTime}, &all)
	if waits = hold.AwaitsImport; obstacle == "" && len(all.Unreachable) > 0 {
		obstacle = silentMembers(all.Unreachable)
	}
	for _, n := range all.Nodes {
		waits = waits || n.AwaitsImport // this node may have started without the variables of the others
		if n.LockedOutListener != "" && obstacle == "" {
			obstacle = "a listener at " + n.LockedOutListener + " has not logged in yet or lacks a permission, and may have the last copy " +
				"of a configuration (import its account and its rights, and repeat this import in a minute; older SDKs need a restart)"
		}
	}
	return waits, obstacle, err
}

func silentMembers(ids []string) string {
	return strings.Join(ids, ", ") + " did not respond, and clients there may have the last copy of a configuration"
}

// nodeAwaitsImport needs no administrator.
func (s *Session) nodeAwaitsImport(ctx context.Context) (bool, error) {
	var status apiv1.Status
	err := s.API.Get(ctx, api.Path("status"), nil, &status)
	return status.AwaitsImport, err
}
