package operator

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// switches is GET /operator/switches: the whole object of Nacos 1.4.7. The entries that
// this registry has show their values, all others Nacos' defaults.
func (h *Operator) switches(r *request.Context) error {
	return r.JSON(encode.AppendSwitches(r.Buffer(), h.Reader.Switches()))
}

// setSwitch is PUT /operator/switches. An entry that this registry does not have is
// refused by name, where Nacos answers ok without effect.
func (h *Operator) setSwitch(r *request.Context) error {
	entry, err := r.Bound("entry")
	if err != nil {
		return err
	}
	value, err := r.Bound("value")
	if err != nil {
		return err
	}
	if _, err := r.BoundFlag("debug"); err != nil {
		return err
	}
	if err := form.SetSwitch(r, h.Writer, h.Reader.Switches(), entry, value); err != nil {
		return err
	}
	return r.OK()
}
