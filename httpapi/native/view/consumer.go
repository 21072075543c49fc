package view

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Consumer converts a consumer of a service, which is nil if it does not exist. current says whether it has the list in question.
func Consumer(c consumers.Consumer, service *registry.Service, current bool) apiv1.Subscriber {
	out := apiv1.Subscriber{
		ServiceKey: ServiceKey(c.Service), Protocol: string(c.Protocol), Address: c.Addr.String(), IP: c.ClientIP, Clusters: c.Clusters,
		Agent: c.Agent, App: c.App, Node: c.Node, State: apiv1.StateCurrent, Since: nanos(c.Holds.At), Revision: c.Holds.Revision,
		Gone: c.Left != 0 && c.Why != consumers.PollDue,
	}
	if c.Addr.Port() == 0 {
		out.Address = c.Addr.Addr().String()
	}
	if c.Protocol == consumers.GRPC {
		out.Client = c.Connection
	}
	if !current {
		out.State, out.Reason, out.Since = apiv1.StateBehind, string(c.Why), nanos(c.Lacks)
		if c.Lacks == 0 && service != nil {
			out.Since = apiv1.Time(max(service.Stamp, nanos(c.Holds.At).UnixMilli()))
		}
		out.Overdue = c.Overdue(time.Since(out.Since))
	}
	return out
}

func nanos(t int64) time.Time { return apiv1.Time(t / int64(time.Millisecond)) }
