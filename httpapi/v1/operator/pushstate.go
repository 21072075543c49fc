package operator

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// pushState is GET /operator/push/state: how the pushes of all nodes went.
func (h *Operator) pushState(r *request.Context) error {
	detail, err := r.BoundFlag("detail")
	if err != nil {
		return err
	}
	reset, err := r.BoundFlag("reset")
	if err != nil {
		return err
	}
	c := h.Pusher.Counts(r.Context(), reset)
	// A push that was sent before a reset may fail after it.
	succeed, ratio := c.Total-min(c.Failed, c.Total), 0.0
	if c.Total > 0 {
		ratio = float64(succeed) / float64(c.Total)
	}
	answer := pushAnswer{Succeed: succeed, Total: c.Total, Ratio: encode.Float(ratio), Reset: reset}
	if detail {
		waiting := append(make([]string, 0, len(c.Waiting)), c.Waiting...)
		answer.Waiting = &waiting
	}
	return request.Answer(r, answer)
}

// pushAnswer is how pushes went. Waiting, those whose acknowledgement is awaited, is nil
// unless it was asked for.
type pushAnswer struct {
	Succeed uint64       `json:"succeed"`
	Total   uint64       `json:"total"`
	Waiting *[]string    `json:"data,omitempty"`
	Ratio   encode.Float `json:"ratio"`
	Reset   bool         `json:"reset"`
}
