package console

import (
	"context"
	"math"
	"net/http"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// catalogInstances is GET /catalog/instances: a page of one cluster's instances with all
// that is known of them, disabled ones included and with their real health.
func (h *Catalog) catalogInstances(r *request.Context) error {
	key, err := form.BoundService(r)
	if err != nil {
		return err
	}
	cluster, err := r.Bound("clusterName")
	if err != nil {
		return err
	}
	pageNo, err := r.BoundInteger("pageNo")
	if err != nil {
		return err
	}
	pageSize, err := r.BoundInteger("pageSize")
	if err != nil {
		return err
	}
	service := h.Reader.Service(key)
	if service == nil {
		return request.Raised(http.StatusNotFound, "service "+request.Shorten(key.Grouped)+" is not found!")
	}
	if _, found := service.Cluster(cluster); !found {
		return request.Raised(http.StatusNotFound, "cluster "+request.Shorten(cluster)+" is not found!")
	}
	members := service.InCluster(cluster)
	from, to, err := form.PageOf(len(members), pageNo, pageSize)
	if err != nil {
		return err
	}
	if err := r.ReserveBuffer(encode.HostsSize(key, members[from:to])); err != nil {
		return err
	}
	beats := h.lastBeats(r.Context(), members[from:to])
	b := append(r.Buffer(), `{"list":[`...)
	for i, in := range members[from:to] {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendCatalogInstance(b, key, in, beats[i])
	}
	b = encode.AppendInt(append(b, `],"count":`...), int64(len(members)))
	return r.JSON(append(b, '}'))
}

// lastBeats are when instances beat last, in milliseconds since 1970; 0 for one that needs
// no beats, and where it cannot be told.
func (h *Catalog) lastBeats(ctx context.Context, page []*registry.Instance) []int64 {
	times := make([]int64, len(page))
	var refs []registry.LeaseRef
	var of []int // the instance that each lease keeps
	for i, in := range page {
		if ref := in.LeaseRef(); ref.Number != 0 {
			refs, of = append(refs, ref), append(of, i)
		}
	}
	if len(refs) == 0 {
		return times
	}
	for i, at := range h.LastBeats(ctx, refs) {
		times[of[i]] = at
	}
	return times
}

// appendCatalogInstance appends an instance as Nacos' console reads it.
func appendCatalogInstance(b []byte, key registry.ServiceKey, in *registry.Instance, lastBeat int64) []byte {
	b = encode.AppendString(append(b, `{"instanceId":`...), in.ID(key))
	b = encode.AppendString(append(b, `,"ip":`...), in.IP)
	b = encode.AppendInt(append(b, `,"port":`...), int64(in.Port))
	b = encode.AppendDouble(append(b, `,"weight":`...), in.Weight)
	b = strconv.AppendBool(append(b, `,"healthy":`...), in.Healthy)
	b = strconv.AppendBool(append(b, `,"enabled":`...), in.Enabled)
	b = strconv.AppendBool(append(b, `,"ephemeral":`...), in.Ephemeral)
	b = encode.AppendString(append(b, `,"clusterName":`...), in.Cluster)
	b = encode.AppendString(append(b, `,"serviceName":`...), key.Grouped)
	b = encode.AppendMetadata(append(b, `,"metadata":`...), in.Metadata)
	b = append(encode.AppendInt(append(b, `,"lastBeat":`...), lastBeat), `,"marked":false`...)
	if in.App != "" {
		b = encode.AppendString(append(b, `,"app":`...), in.App)
	}
	return append(encode.AppendTimeouts(b, in), '}')
}

// catalogTimes is GET /catalog/rt/service: how long probes take, for each cluster. One
// that was not probed has the values of Nacos before its first probe.
func (h *Catalog) catalogTimes(r *request.Context) error {
	key, err := form.RequiredServiceUnchecked(r)
	if err != nil {
		return err
	}
	service := h.Reader.Service(key)
	if service == nil {
		return request.Illegal("request service doesn't exist")
	}
	measured := h.ProbeTimes(r.Context(), key)
	times := probeTimes{Clusters: make([]probeTime, 0, len(service.Clusters))}
	for _, c := range service.Clusters {
		row := probeTime{Name: c.Name, Best: math.MaxInt64, Normalized: unprobed}
		if m, probed := measured[c.Name]; probed {
			row.Best, row.Worst, row.Normalized = m.Best.Milliseconds(), m.Worst.Milliseconds(), m.Usual.Milliseconds()
		}
		times.Clusters = append(times.Clusters, row)
	}
	return request.Answer(r, times)
}

// unprobed is what Nacos takes for the usual time of a probe before the first, in milliseconds.
const unprobed = 3521

// probeTimes are how long probes take, by cluster, in milliseconds.
type probeTimes struct {
	Clusters []probeTime `json:"clusters"`
}

type probeTime struct {
	Name       string `json:"name"`
	Best       int64  `json:"checkRTBest"`
	Worst      int64  `json:"checkRTWorst"`
	Normalized int64  `json:"checkRTNormalized"`
}
