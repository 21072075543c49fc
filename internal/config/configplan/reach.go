package configplan

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Countable reports whether a step has listeners that its author may be told of.
func (s *Step) Countable() bool { return !s.Hidden && len(s.Ops) > 0 }

// Idle reports whether the step changes nothing, and no gray content keeps its text from a client.
func (s *Step) Idle() bool {
	return s.Outcome == apiv1.StepUnchanged && (s.after == nil || len(s.after.Grays) == 0)
}

// Count works out which of a key's listeners a step reaches, and warns of a gray content that reaches none.
func (s *Step) Count(listeners []config.Client) {
	s.listeners, s.kept = &apiv1.ConfigReach{Total: len(listeners)}, map[string]int{}
	state, put := s.before, s.Ops[0].Action == config.Put
	if put { // also for a step that stops: its author may go on
		for i := range s.Ops {
			state = after(state, &s.Ops[i])
		}
		s.after = state
	}
	for i := range listeners {
		switch served := state.For(&listeners[i]); {
		case served == nil:
		case served.Gray.Name == s.Gray.Name, !put && s.Gray.Name == "":
			s.listeners.Reached++
		case put && (s.Gray.Name == "" || s.Gray.Matches(&listeners[i])):
			s.kept[served.Gray.Name]++
		}
	}
	s.outdatedBeta = s.kept[config.BetaName] > 0 && s.betaIsOlder()
	if put && s.Gray.Name != "" && s.listeners.Reached == 0 {
		s.Warnings = append(s.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnNoListener,
			Message: fmt.Sprintf("the gray content %s reaches no listener, so nobody tries it: check its rule", s.Gray.Name)})
	}
}

// betaIsOlder reports whether the step publishes the present text again, and the beta lacks the change that brought it.
func (s *Step) betaIsOlder() bool {
	beta := s.before.Content(config.BetaName)
	if beta == nil || s.Replaces == nil || s.Replaces.MD5 != s.MD5 {
		return false
	}
	if s.Gray.Name == "" {
		return laterChange(s.before, beta) != nil
	}
	return written(s.before, beta).Revision < written(s.before, s.Replaces).Revision
}

// Stays lists the gray contents that keep a publish from their clients: all of them for the formal content, and
// for a gray one those that are tried before it and take listeners from it.
func (s *Step) Stays() (stays []apiv1.ConfigStay) {
	if s.after == nil || len(s.Ops) == 0 || s.Ops[0].Action != config.Put {
		return nil
	}
	for _, v := range s.after.Grays {
		if kept := s.kept[v.Gray.Name]; s.Gray.Name == "" || kept > 0 {
			outdated := s.outdatedBeta && v.Gray.Name == config.BetaName
			stays = append(stays, apiv1.ConfigStay{ConfigGray: apiv1.ConfigGray(v.Gray), Revision: v.Revision, Listeners: kept, Outdated: outdated})
		}
	}
	return stays
}
