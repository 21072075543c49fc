package configplan

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// reviewBeta warns of a text that more clients should not get yet. The tools stop for these warnings, but a commit does not.
func (s *Step) reviewBeta(stored *config.Config) {
	warn := func(code string, about *config.Version, format string, args ...any) {
		s.Warnings = append(s.Warnings, apiv1.ConfigWarning{Code: code, Revision: about.Revision, Message: fmt.Sprintf(format, args...)})
	}
	if trial := s.Trial(); trial != nil {
		later := laterChange(stored, trial)
		if later != nil && s.Gray.Adds(trial.Gray) {
			warn(apiv1.WarnLaterChange, later, "the clients that join beta lose %s: the gray content does not have that change", s.mention(later))
		}
		return
	}
	repairs := s.Action == apiv1.ConfigRollback && s.Replaces != nil && !s.Gray.Adds(s.Replaces.Gray)
	if repairs { // the present canaries return to an earlier text, and nobody joins them
		return
	}
	first := narrowestTrial(stored, s.MD5)
	if first == nil || width(first.Gray) >= width(s.Gray) {
		return
	}
	cause := "this is another text than the canaries have tried"
	if first.MD5 == s.MD5 {
		cause = "a gray release of this text was ended or replaced"
	}
	warn(apiv1.WarnUntried, first, "%s, and it would go to %d addresses at once: begin with %d, as revision %d did", cause, width(s.Gray), width(first.Gray), first.Revision)
}

// narrowestTrial is the version with the fewest addresses among those of the present beta, and of earlier betas with a
// text that has not been the formal content since. It is nil if there are none.
func narrowestTrial(stored *config.Config, md5 string) (narrowest *config.Version) {
	if stored == nil {
		return nil
	}
	present := stored.Content(config.BetaName)
	promoted := false
	for _, v := range slices.Backward(stored.Versions) {
		promoted = promoted || v.Gray.Name == "" && v.MD5 == md5
		if v.Gray.Name != config.BetaName || v.Deleted() {
			continue
		}
		counts := present != nil && v.Revision >= present.ID || v.MD5 == md5 && !promoted
		if counts && (narrowest == nil || width(v.Gray) < width(narrowest.Gray)) {
			narrowest = v
		}
	}
	return narrowest
}

func width(beta config.Gray) int { return len(beta.Addresses()) }
