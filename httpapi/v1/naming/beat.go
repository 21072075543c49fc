package naming

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// beat is PUT /instance/beat, and what the oldest clients send as GET /api/clientBeat.
// With a JSON text in `beat` it is a full beat, which registers an unknown instance;
// without one it is a light beat, answered 20404 for an unknown instance.
func (h *Instances) beat(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	beat, nameless, err := form.ReadBeat(r, key, h.Timeouts)
	if err != nil {
		return err
	}
	if nameless {
		interval := h.Reader.Switches().ClientBeatInterval
		return h.beatReply(r, liveness.BeatReply{Interval: interval})
	}
	reply, err := h.Beater.Beat(r.Context(), beat)
	if err != nil {
		return err
	}
	return h.beatReply(r, reply)
}

// beatReply answers a beat. An unknown instance's answer leaves out lightBeatEnabled, so
// that the client's next beat is a full one. Nacos 2 sends it, and relies on a new registration.
func (h *Instances) beatReply(r *request.Context, reply liveness.BeatReply) error {
	b := append(r.Buffer(), `{"clientBeatInterval":`...)
	b = encode.AppendInt(b, int64(reply.Interval))
	b = append(b, `,"code":`...)
	if !reply.Known {
		b = encode.AppendInt(b, form.BeatUnknown)
		if r.V1Compat2 {
			b = encode.AppendBool(append(b, `,"lightBeatEnabled":`...), h.Reader.Switches().LightBeatEnabled)
		}
		return r.JSON(append(b, '}'))
	}
	b = append(encode.AppendInt(b, form.BeatOK), `,"lightBeatEnabled":`...)
	if reply.LightEnabled {
		return r.JSON(append(b, "true}"...))
	}
	return r.JSON(append(b, "false}"...))
}
