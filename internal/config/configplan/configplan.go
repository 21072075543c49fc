// Package configplan works out what changes to configurations would do: the operations that carry them out,
// the versions that they replace, who gets them, and what their author should know first. A plan and its
// commit run the same code. The package is pure, and Apply depends on none of it.
package configplan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Syntax checks contents. A node reserves memory for that, and so may fail.
type Syntax interface {
	Examine(k config.Key, kind, content string) (configsyntax.Report, error)
}

// Options are those of a whole request; see apiv1.ConfigChanges.
type Options struct {
	Force, Strict bool
	Allow         []string
}

// Planner plans the changes of one request, in their order.
type Planner struct {
	options Options
	syntax  Syntax
	// planned holds the contents that the earlier steps leave under their keys.
	planned map[config.Key]*config.Config
}

// New fails for a warning in Allow that stops nothing.
func New(o Options, syntax Syntax) (*Planner, error) {
	for _, code := range o.Allow {
		if code != apiv1.WarnLaterChange && code != apiv1.WarnSimilarNamespace {
			return nil, registry.Invalid("allow", code, "must be "+apiv1.WarnLaterChange+" or "+apiv1.WarnSimilarNamespace)
		}
	}
	return &Planner{o, syntax, map[config.Key]*config.Config{}}, nil
}

// Change is a change with the state that it meets.
type Change struct {
	apiv1.ConfigChange
	// Stored is what the key holds, and Origin what the source of a clone holds. Either may be nil.
	Stored, Origin *config.Config
	Target         apiv1.ConfigTarget
	// Hidden says that the author may not read the key, so no warning may tell what it holds.
	Hidden bool
}

// KeyOf is the key that a change names.
func KeyOf(c apiv1.ConfigChange) config.Key {
	return config.NewKey(c.Namespace, cmp.Or(c.Group, registry.DefaultGroup), c.DataID)
}

// SourceOf is the key that a clone copies.
func SourceOf(c apiv1.ConfigChange) config.Key {
	k := KeyOf(c)
	return config.NewKey(c.From.Namespace, cmp.Or(c.From.Group, k.Group), cmp.Or(c.From.DataID, k.DataID))
}

// Step is what one change does.
type Step struct {
	Key     config.Key
	Action  string
	Outcome string
	Hidden  bool
	// Err is what a commit is refused with. It may go with apiv1.StepUnchanged, for a content that does not parse.
	Err error
	// Ops carry the step out. The first is that of the content which the step is about.
	Ops  []config.Op
	Gray config.Gray
	MD5  string
	// Source is what a rollback, a promotion or a clone publishes.
	Source, Replaces *config.Version
	// Revision holds the content, once that is known.
	Revision uint64
	Warnings []apiv1.ConfigWarning

	// before and after hold at least the present contents.
	before, after *config.Config
	listeners     *apiv1.ConfigReach
	kept          map[string]int
	canaries      *apiv1.ConfigCanaries
	// outdatedBeta is apiv1.ConfigStay.Outdated.
	outdatedBeta bool
	// asOf and attributes are those of apiv1.ConfigStep.
	asOf       *uint64
	attributes *config.Attributes
}

// Changes reports whether the step changes what is stored.
func (s *Step) Changes() bool {
	return s.Outcome == apiv1.StepCreated || s.Outcome == apiv1.StepUpdated || s.Outcome == apiv1.StepDeleted
}

// Pin makes the step fail if its content changes before the commit.
func (s *Step) Pin() { s.pin(&s.Ops[0]) }

// Refused is the step of a change that cannot be planned at all.
func Refused(c apiv1.ConfigChange, err error) *Step {
	return &Step{Key: KeyOf(c), Action: c.Action, Outcome: apiv1.StepRefused, Err: err}
}

// Plan plans the next change. What refuses the change is in its Step; the error says that the node is overloaded.
func (p *Planner) Plan(c Change) (*Step, error) {
	s := &Step{Key: KeyOf(c.ConfigChange), Action: c.Action, Hidden: c.Hidden}
	var again bool
	if s.before, again = p.planned[s.Key]; !again {
		s.before = c.Stored
	}
	s.after = s.before
	if s.Err = s.translate(c); s.Err != nil {
		s.Outcome = apiv1.StepRefused
		return s, nil
	}
	if s.Outcome = s.outcome(c.SkipExisting); s.Outcome == apiv1.StepSkipped {
		s.Ops = nil
		return s, nil
	}
	if s.Err = p.review(s, c); errors.Is(s.Err, registry.ErrOverloaded) {
		return nil, s.Err
	}
	switch {
	case s.Outcome == apiv1.StepUnchanged && (s.Err == nil || !p.options.Strict):
		if s.Replaces != nil {
			s.Revision = s.Replaces.Revision
		}
		if s.Err != nil {
			s.Warnings = append(s.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnSyntax, Message: s.Err.Error()})
		}
	case s.Err != nil:
		s.Outcome = apiv1.StepRefused
	default:
		for i := range s.Ops {
			s.after = after(s.after, &s.Ops[i])
		}
		p.planned[s.Key] = s.after
	}
	return s, nil
}

func (s *Step) outcome(skipExisting bool) string {
	switch {
	case !slices.ContainsFunc(s.Ops, func(op config.Op) bool { return op.Changes(s.before) }):
		return apiv1.StepUnchanged
	case s.Ops[0].Action != config.Put:
		return apiv1.StepDeleted
	case s.Replaces == nil:
		return apiv1.StepCreated
	case skipExisting:
		return apiv1.StepSkipped
	}
	return apiv1.StepUpdated
}

// after holds the contents that an operation leaves. The one that it makes has no revision yet.
func after(c *config.Config, op *config.Op) *config.Config {
	var contents []*config.Version
	if c != nil && (op.Action == config.Put || op.Gray.Name != "") {
		contents = slices.DeleteFunc(append(slices.Clone(c.Grays), c.Formal), func(v *config.Version) bool {
			return v == nil || v.Gray.Name == op.Gray.Name
		})
	}
	if op.Action == config.Put {
		contents = append(contents, &config.Version{Gray: op.Gray, Value: op.Stores(c)})
	}
	return config.Assemble(op.Key, contents)
}

// Committed corrects a step by what its key holds after the commit: another write may have come just before it.
func (s *Step) Committed(now *config.Config) {
	if len(s.Ops) == 0 || s.Ops[0].Action != config.Put || now == nil {
		return
	}
	for _, v := range slices.Backward(now.Versions) { // others may have followed it already
		if v.Gray.Name != s.Gray.Name || v.MD5 != s.MD5 {
			continue
		}
		s.Revision, s.after = v.Revision, now
		if replaced := now.Version(v.Replaces); replaced != nil && replaced.MD5 != s.MD5 {
			s.Replaces, s.Outcome = replaced, apiv1.StepUpdated
		}
		return
	}
}

func failure(code, format string, args ...any) error {
	return &apiv1.Error{Code: code, Message: fmt.Sprintf(format, args...)}
}
