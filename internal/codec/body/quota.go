package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeQuotaSet(e *wire.Encoder, c command.QuotaSet) { value.WriteQuota(e, c.Quota) }

func readQuotaSet(d *wire.Decoder) command.QuotaSet {
	return command.QuotaSet{Quota: value.ReadQuota(d)}
}
