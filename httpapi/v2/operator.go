package v2

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// Operator answers the routes of operators.
type Operator struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// Pusher is nil on a node that pushes to nobody.
	Pusher SubscriberLister
	// CPU is the share of the machine's processors in use, -1 where it cannot be told.
	CPU func() float64
}

// Routes are the routes of operators, under two names each.
func (h *Operator) Routes() []request.Route {
	return append(h.routesUnder(request.V2NamingPrefix+"/operator"), h.routesUnder(request.V2NamingPrefix+"/ops")...)
}

func (h *Operator) routesUnder(prefix string) []request.Route {
	return []request.Route{
		request.Get(prefix+"/switches", request.Shared, h.switches),
		request.Put(prefix+"/switches", request.AdminWrite, h.setSwitch),
		request.Get(prefix+"/metrics", request.Shared, h.metrics),
	}
}

func (h *Operator) switches(r *request.Context) error {
	return r.JSON(append(encode.AppendSwitches(begin(r), h.Reader.Switches()), '}'))
}

// setSwitch is PUT /ops/switches. As in v1 an unknown entry is refused by name.
func (h *Operator) setSwitch(r *request.Context) error {
	entry, value := r.Optional("entry", ""), r.Optional("value", "")
	if entry == "" {
		return missing("entry", "String")
	}
	if value == "" {
		return missing("value", "String")
	}
	if _, err := r.Flag("debug", false); err != nil {
		return err
	}
	c, err := form.SwitchCommand(h.Reader.Switches(), entry, value)
	if err != nil {
		return err
	}
	return commit(r, h.Writer, c)
}

// metrics is GET /ops/metrics: the status alone unless onlyStatus is false.
func (h *Operator) metrics(r *request.Context) error {
	onlyStatus, err := r.Flag("onlyStatus", true)
	if err != nil {
		return err
	}
	b := append(begin(r), `{"status":"UP"`...)
	if onlyStatus {
		return r.JSON(append(b, "}}"...))
	}
	services, instances := h.Reader.Counts()
	subscriptions, ephemeral, persistent := h.clients(r)
	b = encode.AppendInt(append(b, `,"serviceCount":`...), int64(services))
	b = encode.AppendInt(append(b, `,"instanceCount":`...), int64(instances))
	b = encode.AppendInt(append(b, `,"subscribeCount":`...), subscriptions)
	b = encode.AppendInt(append(b, `,"clientCount":`...), ephemeral+persistent)
	b = encode.AppendInt(append(b, `,"connectionBasedClientCount":0,"ephemeralIpPortClientCount":`...), ephemeral)
	b = encode.AppendInt(append(b, `,"persistentIpPortClientCount":`...), persistent)
	b = encode.AppendInt(append(b, `,"responsibleClientCount":`...), ephemeral+persistent)
	b = encode.AppendDouble(append(b, `,"cpu":`...), h.CPU())
	b = encode.AppendDouble(append(b, `,"load":`...), node.LoadAverage())
	b = encode.AppendDouble(append(b, `,"mem":`...), node.MemoryUsed())
	return r.JSON(append(b, "}}"...))
}

// clients counts the subscriptions of this node, and the clients by their kind: each address
// that registers or subscribes is one.
func (h *Operator) clients(r *request.Context) (subscriptions, ephemeral, persistent int64) {
	kinds := make(map[string]bool)
	eachInstance(h.Reader, func(_ *registry.Service, in *registry.Instance) bool {
		kinds[clientID(in)] = in.Ephemeral
		return true
	})
	if h.Pusher != nil {
		list := h.Pusher.Subscribers(r.Context(), notify.SubscriberQuery{AllNamespaces: true}, false)
		subscriptions = int64(len(list))
		for _, sub := range list {
			kinds[subscriberID(sub)] = true
		}
	}
	for _, lives := range kinds {
		if lives {
			ephemeral++
		} else {
			persistent++
		}
	}
	return subscriptions, ephemeral, persistent
}
