package draft

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// The actions on a configuration, as permissions spell them.
const (
	Read, Write      = 'r', 'w'
	Propose, Approve = 'd', 'a'
)

// Rights reports whether one account may act on a key now.
type Rights func(action byte, k config.Key) bool

// Drafts reports whether the account may propose a change of a key.
func (may Rights) Drafts(k config.Key) bool {
	return may(Read, k) && (may(Propose, k) || may(Write, k))
}

// Sees reports whether the account may read every key of a draft.
func (may Rights) Sees(d *config.Draft) bool {
	return !slices.ContainsFunc(d.Ops, func(op config.Op) bool { return !may(Read, op.Key) })
}

// Reviewer is an account that looks at one draft.
type Reviewer struct {
	May Rights
	// IsAuthor says that the account is the author's, or belongs to the same person.
	IsAuthor bool
	// Author is what the author may do now. A deleted account may do nothing.
	Author Rights
}

// The causes of a Refusal.
const (
	NoPermission = "permission"
	OwnDraft     = "own-draft"
	FormerAuthor = "former-author"
)

// Refusal says why an account may not approve or discard a draft.
type Refusal struct{ Cause, Message string }

func (r *Refusal) Error() string { return r.Message }

// ToApprove is nil if the account may approve a draft. One that may publish a key needs nobody else. Any other must be the
// second of two people who both have their permission at this moment, so that removing an account also disarms its drafts.
func (r Reviewer) ToApprove(d *config.Draft) *Refusal {
	if refusal := r.toJudge(d); refusal != nil {
		return refusal
	}
	for i := range d.Ops {
		switch k := d.Ops[i].Key; {
		case r.May(Write, k):
		case r.IsAuthor:
			return &Refusal{OwnDraft, fmt.Sprintf("%s is your own: another person must approve it", Title(d))}
		case !r.Author.Drafts(k):
			return &Refusal{FormerAuthor, fmt.Sprintf(
				"the author of %s may no longer draft changes of %s: discard it, or ask somebody who may publish", Title(d), k)}
		}
	}
	return nil
}

// ToDiscard is nil if the account may discard a draft.
func (r Reviewer) ToDiscard(d *config.Draft) *Refusal {
	if r.IsAuthor {
		return nil
	}
	return r.toJudge(d)
}

func (r Reviewer) toJudge(d *config.Draft) *Refusal {
	for i := range d.Ops {
		k := d.Ops[i].Key
		if !r.May(Read, k) || !r.May(Write, k) && !(r.May(Propose, k) && r.May(Approve, k)) {
			return &Refusal{NoPermission, fmt.Sprintf("deciding on %s needs the permission rda or rw for %s: ask somebody who has it", Title(d), k)}
		}
	}
	return nil
}
