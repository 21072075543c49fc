// Package loader serves the loader routes of Nacos 2 and 3, which count and move gRPC connections.
// It starts no goroutines.
package loader

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// defaultFactor is Nacos' tolerance.
const defaultFactor = "0.1"

// Balancer counts and moves connections. Its methods bound their own time.
type Balancer interface {
	// Loads are those of the nodes that respond, by id.
	Loads(ctx context.Context) map[string]report.Load
	// Start begins to spread the connections of all nodes.
	Start(ctx context.Context, plan apiv1.RebalancePlan) (apiv1.Rebalance, error)
	// Reduce begins to move this node's clients away until keep are left.
	Reduce(keep int, to report.Destination) apiv1.Rebalance
	// Move asks one client of this node to move, and reports whether it did.
	Move(ctx context.Context, id string, to report.Destination) bool
}

// Cluster names the members.
type Cluster interface {
	Members() []report.Member
}

// Loader serves the routes. Audit is nil without an audit log.
type Loader struct {
	Balancer    Balancer
	Cluster     Cluster
	Connections func(context.Context, report.ConnectionQuery) []report.Connection
	Audit       func(ctx context.Context, action, target string, before, after any, err error)
}

// Routes are the routes of both versions. Nacos 2 changes by GET and wraps nothing in an envelope.
func (h *Loader) Routes() []request.Route {
	const v2, v3 = request.V2CorePrefix + "/loader/", request.V3Prefix + "admin/core/loader/"
	v2Routes := []request.Route{
		request.Get(v2+"current", request.RoutineReads, func(r *request.Context) error { return request.Answer(r, h.current(r)) }),
		request.Get(v2+"cluster", request.RoutineReads, func(r *request.Context) error { return request.Answer(r, h.cluster(r).v2()) }),
	}
	v3Routes := []request.Route{
		request.Get(v3+"current", request.RoutineReads, func(r *request.Context) error { return envelope.Data(r, h.current(r)) }),
		request.Get(v3+"cluster", request.RoutineReads, func(r *request.Context) error { return envelope.Data(r, h.cluster(r)) }),
	}
	for _, change := range []struct {
		name, text string
		do         func(*request.Context) error
	}{{"reloadCurrent", "success", h.reduce}, {"reloadClient", "success", h.move}, {"smartReloadCluster", "Ok", h.spread}} {
		v2Routes = append(v2Routes,
			request.Get(v2+change.name, request.AdminWrite, func(r *request.Context) error {
				if isCrossOrigin(*r.Gin.Request) {
					return &request.Error{Status: http.StatusForbidden, Text: "changes from a page of another origin are refused"}
				}
				if err := change.do(r); err != nil {
					return err
				}
				return r.Text(http.StatusOK, change.text)
			}))
		v3Routes = append(v3Routes,
			request.Post(v3+change.name, request.AdminWrite, func(r *request.Context) error {
				if err := change.do(r); err != nil {
					return err
				}
				return envelope.Data(r, nil)
			}))
	}
	return append(request.DialectV2.Routes(v2Routes), request.DialectV3.Routes(v3Routes)...)
}

// isCrossOrigin checks a GET that changes something as the middleware checks a POST.
func isCrossOrigin(r http.Request) bool {
	r.Method = http.MethodPost
	return http.NewCrossOriginProtection().Check(&r) != nil
}

func (h *Loader) spread(r *request.Context) error {
	text := r.Optional("loaderFactor", defaultFactor)
	factor, err := strconv.ParseFloat(strings.TrimRight(text, "fFdD"), 64) // Java's suffixes
	if err != nil || !(factor >= 0 && factor <= 1) {
		return registry.Invalid("loaderFactor", text, "must be a number from 0 to 1")
	}
	plan := apiv1.RebalancePlan{Rate: apiv1.DefaultRebalanceRate, Tolerance: factor}
	run, err := h.Balancer.Start(r.Context(), plan)
	h.audit(r, "clients.rebalance", run.ID, plan, err)
	return err
}

func (h *Loader) reduce(r *request.Context) error {
	text, found := r.Get("count")
	if !found {
		return envelope.Missing("count", "Integer")
	}
	keep, err := strconv.Atoi(text)
	if err != nil || keep < 0 {
		return registry.Invalid("count", text, "must be the number of connections to keep")
	}
	to, err := h.destination(r)
	if err == nil {
		h.audit(r, "clients.reduce", h.Balancer.Reduce(keep, to).ID, map[string]int{"keep": keep}, nil)
	}
	return err
}

// move succeeds for an unknown connection, as in Nacos: it may have just ended.
func (h *Loader) move(r *request.Context) error {
	id, found := r.Get("connectionId")
	if !found {
		return envelope.Unbound("connectionId")
	}
	to, err := h.destination(r)
	if err != nil {
		return err
	}
	asked := h.Balancer.Move(r.Context(), id, to)
	if !asked && id != "" { // an empty id would select all connections
		err = h.whyNotAsked(r.Context(), id)
	}
	h.audit(r, "clients.move", id, map[string]bool{"asked": asked}, err)
	return err
}

// whyNotAsked is nil if this node has no such connection.
func (h *Loader) whyNotAsked(ctx context.Context, id string) error {
	open := h.Connections(ctx, report.ConnectionQuery{ID: id, Local: true})
	switch {
	case len(open) == 0:
		return nil
	case sdk.Of(open[0].Agent).IgnoresMoves:
		return registry.Invalid("connectionId", id, "is a client of "+open[0].Agent+", which cannot move on request")
	}
	return fmt.Errorf("%w: the request to move could not be queued for connection %s", registry.ErrOverloaded, id)
}

func (h *Loader) destination(r *request.Context) (report.Destination, error) {
	const maxHost = 253
	address := strings.Clone(r.Optional("redirectAddress", "")) // it outlives the request
	if address == "" {
		return report.Destination{}, nil
	}
	host, port, err := net.SplitHostPort(address)
	if _, badPort := strconv.ParseUint(port, 10, 16); err != nil || badPort != nil || host == "" || len(host) > maxHost {
		return report.Destination{}, registry.Invalid("redirectAddress", address, "must be host:port")
	}
	up := slices.ContainsFunc(h.Cluster.Members(), func(m report.Member) bool { return m.Address == address && m.State == report.MemberUp })
	return report.Destination{Host: host, Port: port, Up: up}, nil
}

func (h *Loader) audit(r *request.Context, action, target string, after any, err error) {
	if h.Audit != nil {
		h.Audit(r.Context(), action, target, nil, after, err)
	}
}
