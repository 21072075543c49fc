package loader

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

type connection struct {
	Connected bool              `json:"connected"`
	Traced    bool              `json:"traced"`
	Labels    map[string]string `json:"labels"`
	MetaInfo  metaInfo          `json:"metaInfo"`
}

type metaInfo struct {
	ConnectType    string            `json:"connectType"`
	ClientIP       string            `json:"clientIp"`
	RemoteIP       string            `json:"remoteIp"`
	RemotePort     uint16            `json:"remotePort"`
	Version        string            `json:"version"`
	ConnectionID   string            `json:"connectionId"`
	CreateTime     time.Time         `json:"createTime"`
	LastActiveTime int64             `json:"lastActiveTime"`
	AppName        string            `json:"appName"`
	Labels         map[string]string `json:"labels"`
	TLSProtected   bool              `json:"tlsProtected"`
	SDKSource      bool              `json:"sdkSource"`
}

// current describes this node's connections by id.
func (h *Loader) current(r *request.Context) map[string]connection {
	all := map[string]connection{}
	for _, c := range h.Connections(r.Context(), report.ConnectionQuery{Local: true}) {
		labels := map[string]string{"source": "sdk", "module": c.Module, "AppName": c.App}
		all[c.ID] = connection{Connected: true, Labels: labels, MetaInfo: metaInfo{
			ConnectType: "GRPC", ClientIP: c.ClientIP, RemoteIP: c.Addr.Addr().String(), RemotePort: c.Addr.Port(),
			Version: c.Agent, ConnectionID: c.ID, CreateTime: c.Opened.UTC().Truncate(time.Millisecond),
			LastActiveTime: c.LastActive.UnixMilli(), AppName: c.App, Labels: labels, TLSProtected: c.TLS, SDKSource: true,
		}}
	}
	return all
}

// summary is what both versions say of the cluster.
type summary struct {
	MemberCount  int  `json:"memberCount"`
	MetricsCount int  `json:"metricsCount"`
	Completed    bool `json:"completed"`
	Max          int  `json:"max"`
	Min          int  `json:"min"`
	Avg          int  `json:"avg"`
	Total        int  `json:"total"`
}

// threshold is where Nacos takes a node for overloaded.
func (s summary) threshold() float64 { return float64(s.Avg*11) / 10 }

type clusterV3 struct {
	summary
	Detail    []nodeV3 `json:"detail"`
	Threshold string   `json:"threshold"`
}

type nodeV3 struct {
	Address     string `json:"address"`
	SDKConCount int    `json:"sdkConCount"`
	ConCount    int    `json:"conCount"`
}

type clusterV2 struct {
	summary
	Detail    []nodeV2 `json:"detail"`
	Threshold float64  `json:"threshold"`
}

type nodeV2 struct {
	Address string            `json:"address"`
	Metric  map[string]string `json:"metric"`
}

// cluster counts the connections of the members that respond.
func (h *Loader) cluster(r *request.Context) clusterV3 {
	loads, members := h.Balancer.Loads(r.Context()), h.Cluster.Members()
	c := clusterV3{Detail: []nodeV3{}}
	var counts []int
	for _, m := range members {
		if load, found := loads[m.ID]; found {
			c.Detail = append(c.Detail, nodeV3{m.Address, load.Connections, load.Connections})
			c.Total += load.Connections
			counts = append(counts, load.Connections)
		}
	}
	slices.SortFunc(c.Detail, func(a, b nodeV3) int { return strings.Compare(a.Address, b.Address) })
	c.MemberCount, c.MetricsCount, c.Completed = len(members), len(counts), len(counts) == len(members)
	if len(counts) > 0 {
		c.Max, c.Min, c.Avg = slices.Max(counts), slices.Min(counts), c.Total/len(counts)
	}
	c.Threshold = strconv.FormatFloat(c.threshold(), 'f', 1, 64)
	return c
}

func (c clusterV3) v2() clusterV2 {
	old := clusterV2{summary: c.summary, Detail: []nodeV2{}, Threshold: c.threshold()}
	for _, n := range c.Detail {
		count := strconv.Itoa(n.ConCount)
		old.Detail = append(old.Detail, nodeV2{n.Address, map[string]string{"sdkConCount": count, "conCount": count}})
	}
	return old
}
