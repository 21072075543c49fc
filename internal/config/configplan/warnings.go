package configplan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// fieldAllow marks the refusal of a step that Options.Allow would pass.
const fieldAllow = "allow"

// review gives a step its warnings. The error is the first that stops it, or a failure of the syntax check.
func (p *Planner) review(s *Step, c Change) error {
	if s.Outcome == apiv1.StepCreated && c.Target.SimilarTo != "" && s.Action != apiv1.ConfigRollback {
		p.warn(s, apiv1.ConfigWarning{Code: apiv1.WarnSimilarNamespace, Message: fmt.Sprintf(
			"namespace %s does not exist, but %s does, and ids are case-sensitive", c.Target.ID, c.Target.SimilarTo)})
	}
	if s.Action == apiv1.ConfigPromote {
		if later := laterChange(c.Stored, s.Source); later != nil {
			w := apiv1.ConfigWarning{Code: apiv1.WarnLaterChange, Message: fmt.Sprintf(
				"promoting %s undoes %s: the gray content does not have that change", s.Source.Gray.Name, s.mention(later))}
			if !s.Hidden {
				w.Revision = later.Revision
			}
			p.warn(s, w)
		} else if missed := missedChange(c.Stored, s.Source); missed != nil {
			p.warn(s, apiv1.ConfigWarning{Code: apiv1.WarnNote, Message: fmt.Sprintf(
				"during this gray release came %s. The gray content was written later, but may lack lines of it", s.mention(missed))})
		}
	}
	if s.Ops[0].Action == config.Put && s.Gray.Name == config.BetaName && !s.Hidden {
		s.reviewBeta(c.Stored)
	}
	if s.Action == apiv1.ConfigRollback && s.Replaces != nil && s.Changes() && !s.Hidden {
		if undone := written(c.Stored, s.Replaces); undone.Cause.Kind == config.RolledBack {
			p.warn(s, apiv1.ConfigWarning{Code: apiv1.WarnNote, Revision: undone.Revision, Message: fmt.Sprintf(
				"this undoes revision %d, which was itself a rollback, to revision %d", undone.Revision, undone.Cause.From)})
		}
	}
	if s.Action == apiv1.ConfigPublish && !p.options.Force && !c.Force && !config.Encrypted(s.Key.DataID) {
		if err := p.examine(s); err != nil {
			return err
		}
	}
	i := slices.IndexFunc(s.Warnings, func(w apiv1.ConfigWarning) bool { return w.Stops })
	if i < 0 {
		return nil
	}
	w := s.Warnings[i]
	if w.Code == apiv1.WarnSyntax || w.Code == apiv1.WarnType {
		return &apiv1.Error{Code: apiv1.CodeSyntax, Field: "content", Message: w.Text(), Line: w.Line, Column: w.Column}
	}
	return &apiv1.Error{Code: apiv1.CodeConflict, Field: fieldAllow,
		Message: fmt.Sprintf("%s. Nothing was changed; --allow %s (in the API: allow) goes on", w.Message, w.Code)}
}

func (p *Planner) warn(s *Step, w apiv1.ConfigWarning) {
	switch w.Code {
	case apiv1.WarnSyntax, apiv1.WarnType:
		w.Stops = p.options.Strict
	case apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace:
		w.Stops = !slices.Contains(p.options.Allow, w.Code)
	}
	s.Warnings = append(s.Warnings, w)
}

// mention names a formal version, as far as the author of the step may know it.
func (s *Step) mention(v *config.Version) string {
	if s.Hidden {
		return "a change of the formal content"
	}
	return fmt.Sprintf("revision %d, which %s published at %s", v.Revision,
		cmp.Or(v.Author.User, v.Author.Addr, "someone"), time.UnixMilli(v.Time).UTC().Format(time.RFC3339))
}

// examine checks the content of a publish. The formal content's type stands for the gray ones too.
func (p *Planner) examine(s *Step) error {
	op := &s.Ops[0]
	kind := op.Stores(s.before).Type
	if formal := s.before.Content(""); formal != nil && op.Gray.Name != "" {
		kind = formal.Type
	}
	if named := config.TypeOfName(s.Key.DataID); named != "" && named != config.TypeText && kind != config.TypeText && kind != named {
		p.warn(s, apiv1.ConfigWarning{Code: apiv1.WarnType, Message: fmt.Sprintf(
			"the type is %s, but the name says %s: the content is checked as %[1]s, while applications often go by the name", kind, named)})
	}
	report, err := p.syntax.Examine(s.Key, kind, op.Content)
	if err != nil {
		return err
	}
	if bad := report.Err; bad != nil {
		return &apiv1.Error{Code: apiv1.CodeSyntax, Field: "content", Message: bad.Error(), Line: bad.Line, Column: bad.Column}
	}
	for _, f := range report.Findings {
		w := apiv1.ConfigWarning{Code: apiv1.WarnSyntax, Message: f.Message, Line: f.Line, Column: f.Column, Fatal: f.Fatal && s.hasNewText()}
		if f.Note {
			w.Code = apiv1.WarnNote
		}
		p.warn(s, w)
	}
	return nil
}

// hasNewText reports whether the step publishes a text that neither its content, nor the formal one, nor the beta has.
// A tag or labels do not count, since no check of canaries stands between them and everybody.
func (s *Step) hasNewText() bool {
	if s.Action != apiv1.ConfigPublish || !s.Changes() {
		return false
	}
	if s.before == nil || s.Hidden {
		return true
	}
	has := func(gray string) bool {
		v := s.before.Content(gray)
		return v != nil && v.MD5 == s.MD5
	}
	return !has("") && !has(config.BetaName) && !has(s.Gray.Name)
}
