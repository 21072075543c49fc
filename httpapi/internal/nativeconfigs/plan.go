package nativeconfigs

import (
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// What a step and a warning take in memory, with their part of the response, in bytes.
const stepBytes, warningBytes = 4 << 10, 1 << 10

// purpose is what a plan is made for. Only a commit needs the permission to write.
type purpose uint8

const (
	toCommit purpose = iota
	toShow
	toDraft
	toApprove
)

// planning is the changes of one request on a state that holds every acknowledged write.
type planning struct {
	c        *call
	state    configservice.View
	planner  *configplan.Planner
	targets  *targets
	suspects Suspects
	purpose  purpose
	steps    []*configplan.Step
	// asOf is the newest revision under the keys of the steps.
	asOf       uint64
	unanswered []string
	lost       []string
	strict     bool
}

func (h handlers) planning(c *call, o configplan.Options, why purpose) (*planning, error) {
	planner, err := configplan.New(o, syntax{c.Request, h.reports})
	if err != nil {
		return nil, err
	}
	state, err := c.configs.Confirmed(c)
	if err != nil {
		return nil, err
	}
	return &planning{c: c, state: state, planner: planner, targets: h.newTargets(state), suspects: h.suspects, purpose: why, strict: o.Strict}, nil
}

func (h handlers) plan(c *call, in *changeInput) (apiv1.ConfigPlan, error) {
	p, err := h.planAll(c, in.Body, toShow)
	if err != nil {
		return apiv1.ConfigPlan{}, err
	}
	p.countListeners()
	return p.describe(), nil
}

func (h handlers) planAll(c *call, in apiv1.ConfigChanges, why purpose) (*planning, error) {
	p, err := h.planning(c, configplan.Options{Force: in.Force, Strict: in.Strict, Allow: in.Allow}, why)
	if err != nil {
		return nil, err
	}
	for _, change := range in.Changes {
		if _, err := p.add(change); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// add plans a change. The error refuses the whole request: a missing permission, or a lack of memory.
func (p *planning) add(change apiv1.ConfigChange) (*configplan.Step, error) {
	var step *configplan.Step
	met, err := p.meet(change)
	if errors.As(err, new(*config.Violation)) {
		step, err = configplan.Refused(change, err), nil
	} else if err == nil {
		step, err = p.planner.Plan(met)
	}
	if err != nil {
		return nil, err
	}
	if writer := p.c.configs.Writer(); p.purpose == toShow && step.Changes() && !writer.Allows(step.Key) {
		note := apiv1.ConfigWarning{Code: apiv1.WarnNote, Message: "you may read this configuration but not change it", Draft: writer.Drafts(step.Key)}
		if note.Draft {
			note.Message = "this change needs an approval: you may draft it, but not publish it" // 1.4.0's command line matches these words
		}
		step.Warnings = append(step.Warnings, note)
	}
	if p.purgesDrafts(step) {
		step.Warnings = append(step.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnNote, Message: "the purge also drops every draft that changes this configuration"})
	}
	p.steps = append(p.steps, step)
	return step, p.c.Request.HoldMore(int64(costOf(step)))
}

// costOf is the memory of a step. Its response repeats the attributes and rules of up to two versions.
func costOf(s *configplan.Step) int {
	const copies = 4
	bytes := stepBytes + warningBytes*len(s.Warnings) + copies*len(s.Gray.Rule)
	for _, v := range []*config.Version{s.Source, s.Replaces} {
		if v != nil {
			bytes += copies * (v.Size() - len(v.Content))
		}
	}
	if s.Replaces != nil && len(s.Ops) > 0 { // for the attributes that it may change
		bytes += copies * (s.Ops[0].SizeOver(s.Replaces) - len(s.Ops[0].Content))
	}
	for _, stay := range s.Stays() {
		bytes += copies * (len(stay.Name) + len(stay.Rule))
	}
	return bytes
}

// meet finds what a change meets, as far as the caller may.
func (p *planning) meet(change apiv1.ConfigChange) (met configplan.Change, err error) {
	k := configplan.KeyOf(change)
	if err := k.Validate(); err != nil {
		return met, err
	}
	met.ConfigChange = change
	entry, unreadable := p.c.configs.Open(k)
	switch target, err := p.c.configs.Writer().Target(actionOf(change), k); {
	case err == nil:
		met.Stored, met.Hidden = p.state.Present(target), unreadable != nil
	case p.purpose != toCommit && unreadable == nil && change.Action != apiv1.ConfigPurge:
		met.Stored = p.state.Get(entry)
	default:
		return met, err
	}
	if change.From != nil {
		from := configplan.SourceOf(change)
		if entry, err = (Ref{from.Namespace, from.Group, from.DataID}).open(p.c); err != nil {
			return met, err
		}
		met.Origin = p.state.Get(entry)
	}
	if met.Stored != nil {
		p.asOf = max(p.asOf, met.Stored.Versions[len(met.Stored.Versions)-1].Revision)
	}
	met.Target = p.targets.of(k.Namespace)
	return met, nil
}

func actionOf(change apiv1.ConfigChange) config.Action {
	if change.Action == apiv1.ConfigPurge {
		return config.Purge
	}
	return config.Put
}

func (p *planning) describe() apiv1.ConfigPlan {
	plan := apiv1.ConfigPlan{Namespaces: p.targets.seen, Unanswered: p.unanswered, Lost: p.lost, Steps: rest.Map(p.steps, describeStep)}
	if p.purpose == toApprove {
		configplan.DecideApproval(&plan)
	} else {
		configplan.Decide(&plan)
	}
	return plan
}

func describeStep(s *configplan.Step) apiv1.ConfigStep { return s.Describe(translator{}) }

type translator struct{}

func (translator) Version(v *config.Version) apiv1.ConfigVersion { return version(v) }
func (translator) Refusal(err error) apiv1.Error                 { return explain(err) }

// syntax is the configplan.Syntax of a request.
type syntax struct {
	r       *request.Context
	reports *configsyntax.Cache
}

func (s syntax) Examine(k config.Key, kind, content string) (configsyntax.Report, error) {
	report, err := s.reports.Examine(s.r.Caller.Name, k.DataID, kind, content, s.r.Building)
	if never, ok := errors.AsType[*request.Error](err); ok {
		err = rest.Errorf(apiv1.CodeTooLarge, "%s/%s is too costly to check for syntax errors, so it was not stored; "+
			"--force (force=true) publishes it unchecked. The check is %s", k.Group, k.DataID, never.Text)
	}
	return report, err
}
