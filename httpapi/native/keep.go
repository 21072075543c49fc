package native

import (
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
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
	state, has := h.State.(leveled)
	if !has || state.FeatureLevel() < command.LevelKeptMirrors {
		return out, registry.ErrUnsupported.Because(fmt.Sprintf("kept mirrors need feature level %d, which the cluster reaches when every member "+
			"is up and runs a release after 1.2.0 without --max-feature-level: see rollcall members", command.LevelKeptMirrors))
	}
	keep := mirror.Keep{Namespace: in.Namespace}
	if span > 0 {
		keep.Until = h.Now().Add(span).UnixMilli()
	}
	out.Result, err = c.Commit(keep)
	out.KeptUntil = apiv1.Time(keep.Until)
	return out, err
}
