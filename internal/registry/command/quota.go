package command

import "github.com/rollcall-io/rollcall/internal/registry"

// QuotaSet replaces the quota of a namespace; one without any limit removes it. Apply only stores
// quotas: the leader enforces them before it proposes. A new quota beyond registry.MaxQuotas is
// ErrInvalid.
type QuotaSet struct{ Quota registry.Quota }

// CommandKind is KindQuotaSet.
func (QuotaSet) CommandKind() Kind { return KindQuotaSet }
