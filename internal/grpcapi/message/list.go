package message

import (
	"math"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
	"github.com/rollcall-io/rollcall/internal/protocol/listsize"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// CacheMillis is how long a client that polls may use a list, as Nacos 2.x answers it.
const CacheMillis = 10_000

// View is what a list depends on beside its service.
type View struct {
	// Clusters is the list of clusters as the client wrote it, commas and all. It is echoed:
	// clients file what they get under it.
	Clusters string
	// HealthyOnly leaves the unhealthy out.
	HealthyOnly bool
}

func (v View) query() registry.Query {
	q := registry.Query{HealthyOnly: v.HealthyOnly}
	for name := range strings.SplitSeq(v.Clusters, ",") {
		if name = strings.TrimSpace(name); name != "" {
			q.Clusters = append(q.Clusters, name)
		}
	}
	return q
}

// AppendList appends the list of a service as clients of Nacos 2.x read it, a ServiceInfo.
// lastRefTime is the service's change stamp, which the port may raise when it sends the list.
// The name is the plain one; the group stands beside it.
func AppendList(b []byte, s *registry.Service, v View) []byte {
	b, _ = AppendListWithin(b, s, v, math.MaxInt)
	return b
}

// AppendListWithin is AppendList that gives up once b is longer than limit. It then returns nil,
// and size is partly estimated.
func AppendListWithin(b []byte, s *registry.Service, v View, limit int) (list []byte, size int) {
	sel := registry.SelectV2(s, v.query())
	b = AppendString(append(b, `{"name":`...), s.Key.Name())
	b = AppendString(append(b, `,"groupName":`...), s.Key.Group())
	b = AppendString(append(b, `,"clusters":`...), v.Clusters)
	b = strconv.AppendInt(append(b, `,"cacheMillis":`...), CacheMillis, 10)
	b = append(b, `,"hosts":[`...)
	for i, in := range sel.Hosts {
		if len(b) > limit {
			size += listsize.Instance(s.Key, in.Instance)
			continue
		}
		if i > 0 {
			b = append(b, ',')
		}
		b = appendHost(b, s.Key, in)
	}
	b = strconv.AppendInt(append(b, `],"lastRefTime":`...), max(s.Stamp, 0), 10)
	b = strconv.AppendBool(append(b, `,"checksum":"","allIPs":false,"reachProtectionThreshold":`...), sel.Protected)
	b = append(b, `,"valid":true}`...)
	if size += len(b); size > limit {
		return nil, size
	}
	return b, size
}

func appendHost(b []byte, key registry.ServiceKey, in registry.Selected) []byte {
	b = AppendString(append(b, `{"instanceId":`...), in.ID(key))
	b = AppendString(append(b, `,"ip":`...), in.IP)
	b = strconv.AppendUint(append(b, `,"port":`...), uint64(in.Port), 10)
	b = appendDouble(append(b, `,"weight":`...), in.Weight)
	b = strconv.AppendBool(append(b, `,"healthy":`...), in.Healthy)
	b = strconv.AppendBool(append(b, `,"enabled":`...), in.Enabled)
	b = strconv.AppendBool(append(b, `,"ephemeral":`...), in.Ephemeral)
	b = AppendString(append(b, `,"clusterName":`...), in.Cluster)
	b = AppendString(append(b, `,"serviceName":`...), key.Grouped)
	b = append(b, `,"metadata":{`...)
	for i, p := range in.Metadata {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(AppendString(b, p.Key), ':')
		b = AppendString(b, p.Value)
	}
	return append(b, "}}"...)
}

// appendDouble writes a number as Java does, with a point and without an exponent.
func appendDouble(b []byte, v float64) []byte {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		v = 0
	}
	before := len(b)
	b = strconv.AppendFloat(b, v, 'f', -1, 64)
	if !strings.Contains(string(b[before:]), ".") {
		b = append(b, ".0"...)
	}
	return b
}

// AppendString appends a text as JSON. What is no UTF-8 is replaced.
func AppendString(b []byte, s string) []byte { return jsonwrite.String(b, s) }
