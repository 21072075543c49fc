package draft

import (
	"cmp"
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/registry"
)

// Changes groups the operations of a draft by key. Only a promotion has two.
func Changes(d *config.Draft) (changes [][]config.Op) {
	for ops := d.Ops; len(ops) > 0; {
		n := 1
		for n < len(ops) && ops[n].Key == ops[0].Key {
			n++
		}
		changes = append(changes, ops[:n:n])
		ops = ops[n:]
	}
	return changes
}

// Stale says why the change of one key no longer applies to what the key holds, with a registry.ErrGuardFailed. It is
// nil for a change that is ready.
func Stale(change []config.Op, c *config.Config) error {
	for i := range change {
		op := &change[i]
		refusal := op.Refusal(c)
		if refusal == nil {
			continue
		}
		what := "configuration " + op.Key.String()
		if op.Gray.Name != "" {
			what = "the gray content " + op.Gray.Name + " of " + op.Key.String()
		}
		switch present := c.Content(op.Gray.Name); {
		case present != nil:
			what += fmt.Sprintf(" has changed since the draft was made: %s published revision %d", nameOf(present.Author), present.Revision)
		case *op.IfRevision != 0:
			what += " has been deleted since the draft was made"
		default:
			what += " cannot be added any more: " + refusal.Error()
		}
		return registry.ErrGuardFailed.Because(what)
	}
	return nil
}

func nameOf(o registry.Origin) string { return cmp.Or(o.User, o.Addr, "someone") }

// AuthorOf is the author's name, or without accounts the address.
func AuthorOf(d *config.Draft) string { return nameOf(d.Author) }

// Title names a draft with its author.
func Title(d *config.Draft) string { return fmt.Sprintf("draft %d by %s", d.ID, AuthorOf(d)) }

// Discarding is the reason that the audit log has for a discarded draft.
func Discarding(d *config.Draft, remark string) string { return reasonOf(d, "discarded", remark) }

func reasonOf(d *config.Draft, decision, remark string) string {
	reason := Title(d)
	if d.Reason != "" {
		reason += ": " + d.Reason
	}
	if remark != "" {
		reason += "; " + decision + ": " + remark
	}
	return reason
}

// Approval is the write that publishes a draft. Its reason names the author, since the history shows the approver.
func Approval(d *config.Draft, approver registry.Origin, remark string) config.Write {
	return config.Write{Author: approver, Ops: d.Ops, Reason: reasonOf(d, "approved", remark), Draft: d.ID}
}
