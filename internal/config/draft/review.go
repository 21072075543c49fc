package draft

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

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
