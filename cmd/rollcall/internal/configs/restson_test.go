package configs

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

func TestDraft_ACorrectionReplacesItAndItsAuthorSeesItsFate(t *testing.T) {
	withTeam(t, func(s shell) {
		const set = "configs set a.yaml -n prod -f $DIR/corrected" + asAnn
		s.write("corrected", "pool: 30\n")
		old := s.draft("configs set a.yaml -n prod -f $DIR/next" + asAnn)
		s.prints(set+" --replaces "+old, cli.ExitUsage, "--replaces needs --draft")
		s.prints(set+" --draft --replaces 999999", cli.ExitNotFound, "no draft 999999")
		s.prints("configs set other.yaml -n prod -f $DIR/corrected --draft --replaces "+old+asAnn, cli.ExitUsage, "changes other configurations")
		s.prints(set+" --draft", 0, "your draft "+old, "still waits too")
		id := s.draft(set + " --replaces " + old)
		if waiting := s.prints("configs drafts -o name", 0).Stdout; strings.TrimSpace(waiting) != id {
			s.T.Errorf("these wait: %q, want only %s", waiting, id)
		}
		s.prints("configs approve --yes "+old+asBob, cli.ExitNotFound, "was replaced by draft "+id)

		s.prints("configs discard --yes --reason costly "+id+asBob, 0)
		s.prints("configs drafts "+id+asAnn, cli.ExitNotFound, `was discarded by bob: "costly"`)
		s.prints("configs drafts"+asAnn, 0, "Your draft "+id, `was discarded by bob: "costly"`)
	})
}

func TestImport_ListsTheAttributesThatItReplaces(t *testing.T) {
	withTeam(t, func(s shell) {
		s.set("a.yaml -n prod --description theirs --tags edge", firstText)
		s.prints("configs export $DIR/all.zip -n prod", 0)
		s.set("a.yaml -n prod --description ours --tags core", firstText)
		s.prints("configs import $DIR/all.zip -n prod --overwrite --dry-run", 0, `description: "ours" becomes "theirs"`, `tags: "core" becomes "edge"`)
	})
}
