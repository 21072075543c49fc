package apply

import (
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func quotaSet(t *txn.Tx, c command.QuotaSet) command.Result {
	if err := c.Quota.Validate(); err != nil {
		return t.Refuse(err)
	}
	before := t.State.Quotas.Get(c.Quota.Namespace)
	if before == c.Quota {
		return t.Done(false)
	}
	if !before.Limits() && len(t.State.Quotas) >= registry.MaxQuotas {
		return t.Refuse(registry.Invalid("namespaceId", c.Quota.Namespace,
			"at most "+strconv.Itoa(registry.MaxQuotas)+" namespaces can have a quota"))
	}
	t.State.SetQuota(c.Quota)
	return t.Done(true)
}
