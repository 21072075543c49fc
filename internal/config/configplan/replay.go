package configplan

import (
	"errors"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// ActionOf is the action of the change that an operation begins.
func ActionOf(op *config.Op) string {
	if op.Action == config.Delete {
		return apiv1.ConfigDelete
	}
	switch op.Cause.Kind {
	case config.RolledBack, config.Restored:
		return apiv1.ConfigRollback
	case config.Promoted:
		return apiv1.ConfigPromote
	case config.Cloned:
		return apiv1.ConfigClone
	}
	return apiv1.ConfigPublish
}

// Replay is the step of a draft's operations on one key, with the state that they meet now. It is refused only with
// stale, if that is not nil. What would stop an author is a warning here, and a text that was forced or copied is
// examined too: the reviewer decides. A nil syntax examines nothing. The error says that the node is overloaded.
func Replay(ops []config.Op, stored *config.Config, target apiv1.ConfigTarget, stale error, syntax Syntax) (*Step, error) {
	op := &ops[0]
	s := &Step{Key: op.Key, Action: ActionOf(op), Gray: op.Gray, MD5: config.MD5(op.Content),
		Replaces: stored.Content(op.Gray.Name), before: stored, after: stored}
	if s.Action == apiv1.ConfigRollback || s.Action == apiv1.ConfigPromote {
		s.Source = stored.Version(op.Cause.From)
	}
	if stale != nil {
		s.Outcome, s.Err = apiv1.StepRefused, stale
		return s, nil
	}
	s.Ops = ops
	s.Outcome = s.outcome(false)
	for i := range ops {
		s.after = after(s.after, &ops[i])
	}
	p := Planner{options: Options{Force: true, Allow: []string{apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace}}, syntax: syntax}
	err := p.review(s, Change{Stored: stored, Target: target})
	if err == nil && syntax != nil && op.Action == config.Put && !config.Encrypted(op.Key.DataID) {
		err = p.examine(s)
	}
	if bad, is := errors.AsType[*apiv1.Error](err); is && bad.Code == apiv1.CodeSyntax {
		p.warn(s, apiv1.ConfigWarning{Code: apiv1.WarnSyntax, Message: bad.Message, Line: bad.Line, Column: bad.Column, Fatal: s.hasNewText()})
	} else if errors.Is(err, registry.ErrOverloaded) {
		return nil, err
	} else if err != nil {
		p.warn(s, apiv1.ConfigWarning{Code: apiv1.WarnSyntax, Message: "the content is too costly to check for syntax errors"})
	}
	return s, nil
}
