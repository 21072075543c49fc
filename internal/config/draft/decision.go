package draft

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Decided completes a decision with what it keeps of its draft. The result shares no memory with either.
func Decided(d *config.Draft, decision config.Decision) *config.Decision {
	changes := Changes(d)
	decision.Keys = uint32(len(changes))
	decision.Draft = *d
	decision.Draft.Ops = nil
	for _, op := range changes[0] {
		kept := config.Op{Action: op.Action, Key: op.Key, Gray: config.Gray{Name: op.Gray.Name}, Cause: op.Cause}
		decision.Draft.Ops = append(decision.Draft.Ops, kept)
	}
	decision.Draft.Ops = decision.Draft.Ops[:min(len(decision.Draft.Ops), 2)]
	decision.By = decision.By.Clean()
	decision.Reason = config.CutReason(decision.Reason)
	return CloneDecision(decision)
}

// CloneDecision is Clone for a decision.
func CloneDecision(d config.Decision) *config.Decision {
	d.Draft = *Clone(d.Draft)
	d.By = registry.Origin{User: strings.Clone(d.By.User), Addr: strings.Clone(d.By.Addr), Agent: strings.Clone(d.By.Agent)}
	d.Reason = strings.Clone(d.Reason)
	return &d
}

// ValidateDecision checks one from a snapshot.
func ValidateDecision(d *config.Decision) error {
	if d.Draft.ID == 0 || len(d.Draft.Ops) == 0 || d.Keys == 0 || d.Outcome == 0 {
		return errors.New("a decision on a draft is incomplete")
	}
	return nil
}

// Forgotten is the decision that makes room for a new one, or nil. An author keeps as many as they may have drafts,
// and so does the cluster.
func Forgotten(all []*config.Decision, next *config.Decision) *config.Decision {
	own := slices.DeleteFunc(slices.Clone(all), func(d *config.Decision) bool { return !sameAuthor(&d.Draft, &next.Draft) })
	if len(own) >= MaxOfAuthor {
		return own[0]
	}
	if len(all) >= MaxInAll {
		return all[0]
	}
	return nil
}

// Remark is what the approver of a draft has added to the reason of its Approval.
func Remark(d *config.Draft, reason string) string {
	remark, found := strings.CutPrefix(reason, reasonOf(d, "", "")+"; approved: ")
	if !found {
		return ""
	}
	return remark
}

// Replacing is the reason for the end of a draft that another takes the place of.
func Replacing(successor uint64) string { return fmt.Sprint("replaced by draft ", successor) }
