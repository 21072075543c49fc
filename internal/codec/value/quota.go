package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// WriteQuota writes a quota in fields 1 to 5.
func WriteQuota(e *wire.Encoder, q registry.Quota) {
	e.Str(1, q.Namespace)
	e.Int(2, q.Limit.Instances)
	e.Int(3, q.Limit.Services)
	e.Int(4, q.Limit.Bytes)
	e.Int(5, q.ConfigBytes)
}

// ReadQuota reads a quota in fields 1 to 5.
func ReadQuota(d *wire.Decoder) registry.Quota {
	return registry.Quota{Namespace: d.Str(1), Limit: registry.Amount{Instances: d.Int(2), Services: d.Int(3), Bytes: d.Int(4)},
		ConfigBytes: d.Int(5)}
}
