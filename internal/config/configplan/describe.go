package configplan

import (
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Translator turns versions and errors into those of the API.
type Translator interface {
	Version(*config.Version) apiv1.ConfigVersion
	Refusal(error) apiv1.Error
}

// Describe is the step as its author may see it.
func (s *Step) Describe(t Translator) apiv1.ConfigStep {
	out := apiv1.ConfigStep{ConfigKey: apiv1.ConfigKey(s.Key), Action: s.Action, Outcome: s.Outcome, Hidden: s.Hidden, Warnings: s.Warnings}
	if s.Err != nil {
		out.Error = new(t.Refusal(s.Err))
		out.Reason = out.Error.Message
	} else if s.Outcome == apiv1.StepSkipped {
		out.Reason = "it exists and differs"
	}
	if s.Hidden {
		return out
	}
	out.MD5, out.Listeners, out.Stays = s.MD5, s.listeners, s.Stays()
	out.Canaries = s.canaries
	out.AsOf = s.asOf
	if s.attributes != nil {
		out.Attributes = new(t.Version(&config.Version{Value: config.Value{Attributes: *s.attributes}}).ConfigAttributes)
	}
	if s.Gray.Name != "" {
		out.Gray = new(apiv1.ConfigGray(s.Gray))
	}
	if s.Source != nil {
		out.Source = new(t.Version(s.Source))
	}
	if s.Replaces != nil {
		out.Replaces = new(t.Version(s.Replaces))
	}
	return out
}
