package native

import (
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

type putKeep struct {
	Namespace string `query:"namespace" required:"true" example:"west" doc:"The mirror."`
	Body      apiv1.MirrorKeep
}

// keep is for administrators, since it lets consumers call instances that may be gone.
func (h links) keep(c *rest.Call, in *putKeep) (out apiv1.KeptMirror, err error) {
	if err := onceEach(c, "namespace"); err != nil {
		return out, err
	}
	span := time.Duration(in.Body.For)
	if !mirror.MayKeepFor(span) {
		return out, registry.Invalid("for", span.String(), mirror.KeepRange)
	}
	keep := mirror.Keep{Namespace: in.Namespace}
	if span > 0 {
		keep.Until = h.Now().Add(span).UnixMilli()
	}
	out.Result, err = c.Commit(keep)
	out.KeptUntil = apiv1.Time(keep.Until)
	return out, err
}
