package waits

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type status int

const (
	pending status = iota
	proved
	refuted
	excused
)

// Part is one of the things that a wait must prove. The zero value is pending, so a part that nobody has filled in
// keeps the wait from succeeding.
type Part struct {
	status status
	// why has exactly one text if the part is refuted or excused.
	why []string
	// lost marks an excuse that is the name of a member.
	lost bool
	// code is the apiv1 failure code of a refuted part.
	code string
}

// Pending is a part without proof so far. It needs no reason if the result shows one, such as a consumer that is behind.
func Pending(why ...string) Part { return Part{why: why} }

// Proved is a part that holds.
func Proved() Part { return Part{status: proved} }

// Refuted is a part that waiting longer cannot prove.
func Refuted(why string) Part {
	return Part{status: refuted, why: []string{why}, code: apiv1.FailureUndone}
}

// As gives a refuted part another of the failure codes of apiv1 than FailureUndone.
func (p Part) As(code string) Part {
	p.code = code
	return p
}

// Excused is a part without which the wait may succeed. The result has the excuse as a warning. Without one the part stays pending.
func Excused(excuse string) Part {
	if excuse == "" {
		return Part{}
	}
	return Part{status: excused, why: []string{excuse}}
}

// Lost excuses a member that has been silent for so long that its consumers have gone elsewhere.
func Lost(member string) Part {
	p := Excused(member)
	p.lost = true
	return p
}

// IsRefuted reports whether waiting for the part is of no use.
func (p Part) IsRefuted() bool { return p.status == refuted }

// IsLost reports whether the part was made by Lost.
func (p Part) IsLost() bool { return p.lost }

func (p Part) passes() bool { return p.status == proved || p.status == excused }

func allPass(parts []Part) bool {
	return !slices.ContainsFunc(parts, func(p Part) bool { return !p.passes() })
}

// LinkPart is the part of the cluster behind a link.
type LinkPart struct {
	Link string
	Part
}

// Proof is all that a wait must show.
type Proof struct {
	// Change says that what the caller has done is still in force, and that nothing else serves the instances.
	Change Part
	// Consumers says that each known consumer has the change, or is named as left out.
	Consumers Part
	// Members say that no consumer can be missing. There must be some, unless Consumers is excused because no list is concerned.
	Members []Part
	// Links has one part for each cluster that may mirror the namespace.
	Links []LinkPart
}

// Decide adds the verdict to a result that has the counts and names of consumers. It is the only function that makes a
// wait succeed, which it does if each part is proved or excused. The result gets every excuse, the reasons of all pending
// parts, and the first refutation.
func Decide(p Proof, out apiv1.Rollout) apiv1.Rollout {
	out.Done = len(p.Members) > 0 || p.Consumers.status == excused
	for _, part := range slices.Concat([]Part{p.Change, p.Consumers}, p.Members) {
		Require(&out, part)
	}
	for _, link := range p.Links {
		Require(&out, link.Part)
		if !link.passes() {
			out.Links = append(out.Links, link.Link)
		}
	}
	return out
}

// Require adds one more part to a verdict. That can take a success back, but never grants one, so a client may use it
// for what it learns between its requests.
func Require(out *apiv1.Rollout, p Part) {
	out.Done = out.Done && p.passes()
	switch {
	case p.status == pending:
		out.Incomplete = appendNew(out.Incomplete, p.why)
	case p.status == refuted && out.Failure == "":
		out.Failure, out.FailureCode = p.why[0], p.code
	case p.lost:
		out.Lost = appendNew(out.Lost, p.why)
	case p.status == excused:
		out.Warnings = appendNew(out.Warnings, p.why)
	}
}

// appendNew drops repeats: a wait for many services asks each member several times.
func appendNew(to, texts []string) []string {
	for _, text := range texts {
		if !slices.Contains(to, text) {
			to = append(to, text)
		}
	}
	return to
}
