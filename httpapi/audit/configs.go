package audit

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config"
)

// configValue describes a content. It has neither the content nor its md5, from which a short secret
// could be guessed; the history has both under the revision.
type configValue struct {
	Revision uint64 `json:"revision"`
	Bytes    int    `json:"bytes"`
	Type     string `json:"type"`
	GrayRule string `json:"grayRule,omitempty"`
	// RolledBackTo is the revision that a rollback has published again.
	RolledBackTo uint64 `json:"rolledBackTo,omitempty"`
}

// configSubjects has one subject for each operation of a write.
func (w *Recorder) configSubjects(c config.Write) []subject {
	subjects := make([]subject, len(c.Ops))
	for i := range c.Ops {
		op := &c.Ops[i]
		s := subject{action: "config.publish", target: targetOf(op), value: func() any { return w.configValue(op) }}
		switch op.Action {
		case config.Delete:
			s.action = "config.delete"
		case config.Purge:
			s.action = "config.purge"
		case config.Trim:
			s.action = "config.trim"
		}
		if c.Draft != 0 {
			s.action = "config.approve"
		}
		subjects[i] = s
	}
	return subjects
}

func targetOf(op *config.Op) string {
	if op.Gray.Name == "" {
		return op.Key.String()
	}
	return fmt.Sprintf("%s (gray %s)", op.Key, op.Gray.Name)
}

func (w *Recorder) configValue(op *config.Op) any {
	configs := w.State.Configs()
	if configs == nil {
		return nil
	}
	v := configs.Get(op.Key).Content(op.Gray.Name)
	if v == nil {
		return nil
	}
	value := configValue{Revision: v.Revision, Bytes: len(v.Content), Type: v.Type, GrayRule: clip(v.Gray.Rule)}
	if v.Cause.Kind == config.RolledBack {
		value.RolledBackTo = v.Cause.From
	}
	return value
}
