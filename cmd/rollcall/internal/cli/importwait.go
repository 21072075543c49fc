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

// EndImportWait follows an import of configurations. It ends a protection that covers reads, unless clients
// could lose their last copies by that. incomplete says why the import is not the last, or is empty.
// If clients still cannot publish after a complete import, the command goes on and fails at its end.
func (s *Session) EndImportWait(ctx context.Context, incomplete string) error {
	protection, obstacle, err := s.importWait(ctx)
	switch {
	case err != nil:
		return Exitf(ExitFailure, "the configurations are stored, but the state of empty-cluster protection cannot be read: %v\nRun the import again", err)
	case !protection.CoversReads():
		return nil
	case incomplete != "":
		s.noteStillWaits(protection, incomplete)
		return nil
	case obstacle != "":
		s.leaveWaiting(protection, obstacle)
		return nil
	}
	request := api.Request{Method: http.MethodDelete, Path: api.Path("configs", "hold"), Query: api.Query("reason", "configurations imported"), Repeatable: true}
	switch err := s.API.Do(ctx, request, nil); {
	case api.IsDenied(err): // an open cluster shows the hold to all
		s.leaveWaiting(protection, needsAdmin)
		return nil
	case err != nil:
		return Exitf(ExitFailure, "the configurations are stored, but the cluster may still wait for an import: %v\nRun %s",
			err, s.CommandLine("configs", "hold", "--release"))
	}
	s.Note("The cluster was waiting for this import, and now serves configurations as usual.")
	return nil
}

// leaveWaiting lets the command go on. It fails at its end if clients cannot publish.
func (s *Session) leaveWaiting(protection apiv1.Protection, obstacle string) {
	s.noteStillWaits(protection, obstacle)
	if protection == apiv1.ProtectsUntilImport {
		s.unmet = Exitf(ExitFailure, "the configurations are stored, but the cluster still waits, because %s", obstacle)
	}
}

// NoteImportWait is for a command that users may take for an import. It says nothing if the node cannot be asked.
func (s *Session) NoteImportWait(ctx context.Context) {
	if protection, _ := s.nodeProtection(ctx); protection.CoversReads() {
		s.noteStillWaits(protection, "this command does not count as an import")
	}
}

func (s *Session) noteStillWaits(protection apiv1.Protection, because string) {
	state := "Empty-cluster protection stays on, because %s. Configurations that the cluster lacks are unavailable."
	if protection == apiv1.ProtectsUntilImport {
		state = "The cluster still waits for an import, because %s. Clients get what is imported, but cannot publish, and other configurations are unavailable."
	}
	s.Note(state+" As an administrator, import the rest, or run: %s", because, s.CommandLine("configs", "hold", "--release"))
}

// importWait returns the strictest protection of any member, and what, if anything, keeps this caller from ending it.
func (s *Session) importWait(ctx context.Context) (protection apiv1.Protection, obstacle string, err error) {
	var hold apiv1.ConfigHold
	switch err := s.API.Get(ctx, api.Path("configs", "hold"), nil, &hold); {
	case api.Status(err) == http.StatusForbidden:
		protection, err = s.nodeProtection(ctx)
		return protection, needsAdmin, err
	case err != nil:
		return "", "", err
	case len(hold.Refused) > 0:
		obstacle = lockedOut(hold.Refused[0])
	case len(hold.Copies) > 0:
		obstacle = fmt.Sprintf("clients listen to %s that only they have, such as %s",
			output.Count(len(hold.Copies), "configuration"), hold.Copies[0].ConfigKey)
	case len(hold.Unanswered) > 0:
		obstacle = silentMembers(hold.Unanswered)
	}
	protection = stricter(hold.Protection, hold.AwaitsImport)
	if !hold.Set || hold.AwaitsImport && obstacle != "" {
		return protection, obstacle, nil
	}
	var all apiv1.Diagnostics
	err = s.API.Do(ctx, api.Request{Method: http.MethodGet, Path: api.Path("diagnostics"), Hold: surveyTime}, &all)
	if obstacle == "" && len(all.Unreachable) > 0 {
		obstacle = silentMembers(all.Unreachable)
	}
	for _, n := range all.Nodes {
		protection = stricter(protection, n.AwaitsImport) // this node may have started without the variables of the others
		if n.LockedOutListener != "" && obstacle == "" {  // 1.4.0 says it only here
			obstacle = lockedOut(n.LockedOutListener)
		}
	}
	return protection, obstacle, err
}

func stricter(protection apiv1.Protection, awaitsImport bool) apiv1.Protection {
	if awaitsImport {
		return apiv1.ProtectsUntilImport
	}
	return protection
}

func lockedOut(address string) string {
	return "a listener at " + address + " has not logged in yet or lacks a permission, and may have the last copy " +
		"of a configuration (import its account and its rights, and repeat this import in a minute; older SDKs need a restart)"
}

func silentMembers(ids []string) string {
	return strings.Join(ids, ", ") + " did not respond, and clients there may have the last copy of a configuration"
}

// nodeProtection needs no administrator.
func (s *Session) nodeProtection(ctx context.Context) (apiv1.Protection, error) {
	var status apiv1.Status
	err := s.API.Get(ctx, api.Path("status"), nil, &status)
	return stricter(status.Protection, status.AwaitsImport), err
}
