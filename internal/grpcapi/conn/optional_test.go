package conn

import (
	"github.com/rollcall-io/rollcall/internal/grpcapi/render"
	"github.com/rollcall-io/rollcall/internal/push"
)

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ boundedLists                = (*render.Cache)(nil)
	_ changes                     = (*push.Streams)(nil)
	_ interface{ Current() bool } = (*push.Streams)(nil)
)
