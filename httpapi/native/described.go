package native

import (
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type watchInput struct {
	Namespace string `query:"namespace" default:"public"`
	Group     string `query:"group" default:"DEFAULT_GROUP" doc:"With services, * means all groups."`
	Service   string `query:"service" example:"orders" doc:"One service."`
	Services  string `query:"services" doc:"In place of service: a prefix followed by *."`
	Index     uint64 `query:"index" doc:"The index up to which the watcher has everything."`
	Wait      string `query:"wait" doc:"Long poll: answer once, as JSON, after this long at most (up to 60s)."`
	LastEvent string `header:"Last-Event-ID" doc:"Wins over index."`
}

// described are the routes that httpapi serves with handlers of its own.
func described() []rest.Endpoint {
	watch := rest.Get("/watch", "watch", "Stream changes; each server-sent event is a WatchEvent", request.NativeReads)
	watch.Tag, watch.Produces = "events", "text/event-stream"
	status := rest.Get("/status", "getStatus", "Get the status of this node, ready or not", request.Figures)
	status.Tag = "cluster"
	return []rest.Endpoint{
		rest.Described[watchInput, apiv1.WatchBatch](watch),
		rest.Described[struct{}, apiv1.Status](status),
	}
}
