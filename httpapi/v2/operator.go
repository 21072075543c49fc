package v2

import (
	"github.com/rollcall-io/rollcall/httpapi/clients"
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// Operator answers the routes of operators.
type Operator struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// Clients knows who registers and subscribes.
	Clients clients.Directory
	// CPU is the share of the machine's processors in use, -1 where it cannot be told.
	CPU func() float64
}

// Routes are the routes of operators, under two names each.
func (h *Operator) Routes() []request.Route {
	return append(h.routesUnder(request.V2NamingPrefix+"/operator"), h.routesUnder(request.V2NamingPrefix+"/ops")...)
}

func (h *Operator) routesUnder(prefix string) []request.Route {
	return []request.Route{
		request.Get(prefix+"/switches", request.Shared, h.Switches),
		request.Put(prefix+"/switches", request.AdminWrite, h.SetSwitch),
		request.Get(prefix+"/metrics", request.Shared, h.Metrics),
	}
}

// Switches is GET /ops/switches.
func (h *Operator) Switches(r *request.Context) error {
	return r.JSON(append(encode.AppendSwitches(envelope.Begin(r), h.Reader.Switches()), '}'))
}

// SetSwitch is PUT /ops/switches. As in v1 an unknown entry is refused by name.
func (h *Operator) SetSwitch(r *request.Context) error {
	entry, value := r.Optional("entry", ""), r.Optional("value", "")
	if entry == "" {
		return envelope.Missing("entry", "String")
	}
	if value == "" {
		return envelope.Missing("value", "String")
	}
	if _, err := r.Flag("debug", false); err != nil {
		return err
	}
	if err := form.SetSwitch(r, h.Writer, h.Reader.Switches(), entry, value); err != nil {
		return err
	}
	return envelope.OK(r)
}

// metrics is the data of GET /ops/metrics. Parts that are nil are left out.
type metrics struct {
	Status string `json:"status"`
	*clients.Counts
	*machine
}

type machine struct {
	CPU    encode.Double `json:"cpu"`
	Load   encode.Double `json:"load"`
	Memory encode.Double `json:"mem"`
}

// Metrics is GET /ops/metrics: the status alone unless onlyStatus is false. The v3 API
// leaves out the machine's load.
func (h *Operator) Metrics(r *request.Context) error {
	onlyStatus, err := r.Flag("onlyStatus", true)
	if err != nil {
		return err
	}
	m := metrics{Status: "UP"}
	if !onlyStatus {
		m.Counts = new(h.Clients.Count(r.Context()))
	}
	if !onlyStatus && r.V2 {
		m.machine = &machine{encode.Double(h.CPU()), encode.Double(node.LoadAverage()), encode.Double(node.MemoryUsed())}
	}
	return envelope.Data(r, m)
}
