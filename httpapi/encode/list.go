package encode

import (
	"crypto/sha256"
	"encoding/hex"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// View is what an answer depends on besides the service: two equal views of one
// service get the same bytes.
type View struct {
	Clusters    string // as the client gave it, trimmed: it is echoed
	Env         string // echoed
	CacheMillis uint32 // how long the client may do without asking again
	HealthyOnly bool   // leaves out the unhealthy ones
	Grouped     bool   // names the service with its group
	V1Compat2   bool   // selects hosts by the rules of Nacos 2, and adds its fields
}

// Cacheable tells whether the view may be kept. What a client can vary freely is not:
// only all clusters, or a single one that the service has.
func (v View) Cacheable(s *registry.Service) bool {
	if v.Env != "" {
		return false
	}
	if v.Clusters == "" {
		return true
	}
	_, known := s.Cluster(v.Clusters)
	return known
}

// Query is the selection that the view asks for.
func (v View) Query() registry.Query {
	return registry.Query{Clusters: registry.SplitClusters(v.Clusters), HealthyOnly: v.HealthyOnly}
}

// Select picks the hosts of a v1 list.
func (v View) Select(s *registry.Service) registry.Selection {
	if v.V1Compat2 {
		return registry.SelectV2(s, v.Query())
	}
	return registry.Select(s, v.Query())
}

// AppendUnknownList is the list of a service that does not exist: four keys only in Nacos 1.4.
func AppendUnknownList(b []byte, key registry.ServiceKey, v View) []byte {
	b = AppendString(append(b, `{"name":`...), key.Grouped)
	b = AppendString(append(b, `,"clusters":`...), v.Clusters)
	b = AppendInt(append(b, `,"cacheMillis":`...), int64(v.CacheMillis))
	b = append(b, `,"hosts":[]`...)
	if v.V1Compat2 {
		// With the current time, clients could drop the service's first list as outdated.
		b = appendNacos2Fields(append(b, `,"lastRefTime":0,"checksum":""`...), key, false)
	}
	return append(b, '}')
}

// appendNacos2Fields appends the fields of a list that Nacos 2 has and 1.4 lacks.
func appendNacos2Fields(b []byte, key registry.ServiceKey, protected bool) []byte {
	b = AppendString(append(b, `,"groupName":`...), key.Group())
	b = strconv.AppendBool(append(b, `,"allIPs":false,"reachProtectionThreshold":`...), protected)
	return append(b, `,"valid":true`...)
}

// AppendList is the list of a service that exists, its keys in the order in which Nacos
// 1.4.7 emits them: with nothing in the clusters, `hosts` stands near the end.
func AppendList(b []byte, s *registry.Service, v View, checksum string) []byte {
	selection := v.Select(s)
	b = append(b, '{')
	if selection.Found > 0 {
		b = appendHosts(b, s, v, selection.Hosts)
		b = append(b, ',')
	}
	b = AppendString(append(b, `"dom":`...), v.serviceName(s.Key))
	b = AppendString(append(b, `,"name":`...), s.Key.Grouped)
	b = AppendInt(append(b, `,"cacheMillis":`...), int64(v.CacheMillis))
	b = AppendInt(append(b, `,"lastRefTime":`...), s.Stamp)
	b = append(append(b, `,"checksum":"`...), checksum...)
	b = AppendString(append(b, `","useSpecifiedURL":false,"clusters":`...), v.Clusters)
	b = AppendString(append(b, `,"env":`...), v.Env)
	if selection.Found == 0 {
		b = append(b, `,"hosts":[]`...)
	}
	b = AppendMetadata(append(b, `,"metadata":`...), s.Metadata)
	if v.V1Compat2 {
		b = appendNacos2Fields(b, s.Key, selection.Protected)
	}
	return append(b, '}')
}

// serviceName is how the client calls the service.
func (v View) serviceName(key registry.ServiceKey) string {
	if v.Grouped {
		return key.Grouped
	}
	return key.Name()
}

func appendHosts(b []byte, s *registry.Service, v View, hosts []registry.Selected) []byte {
	name := v.serviceName(s.Key)
	b = append(b, `"hosts":[`...)
	for i, in := range hosts {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendHost(b, s.Key, in.Instance, in.Healthy, true, name)
		if v.V1Compat2 {
			b = append(AppendTimeouts(b[:len(b)-len("}")], in.Instance), '}')
		}
	}
	return append(b, ']')
}

// appendHost appends one instance as lists show it: with the health and the name of its
// service that the list has for it.
func appendHost(b []byte, key registry.ServiceKey, in *registry.Instance, healthy, enabled bool, serviceName string) []byte {
	b = AppendString(append(b, `{"ip":`...), in.IP)
	b = AppendInt(append(b, `,"port":`...), int64(in.Port))
	b = strconv.AppendBool(append(b, `,"valid":`...), healthy)
	b = strconv.AppendBool(append(b, `,"healthy":`...), healthy)
	b = appendInstanceID(append(b, `,"marked":false,"instanceId":`...), key, in)
	b = AppendMetadata(append(b, `,"metadata":`...), in.Metadata)
	b = strconv.AppendBool(append(b, `,"enabled":`...), enabled)
	b = AppendDouble(append(b, `,"weight":`...), in.Weight)
	b = AppendString(append(b, `,"clusterName":`...), in.Cluster)
	b = AppendString(append(b, `,"serviceName":`...), serviceName)
	b = strconv.AppendBool(append(b, `,"ephemeral":`...), in.Ephemeral)
	return append(b, '}')
}

func appendInstanceID(b []byte, key registry.ServiceKey, in *registry.Instance) []byte {
	return AppendString(b, in.ID(key))
}

// Checksum is a digest over everything of a service that a client can see: 32
// hexadecimal digits, the same on every node.
func Checksum(s *registry.Service) string {
	const piece = 4 << 10
	hash, b := sha256.New(), make([]byte, 0, min(128+192*s.Len(), 2*piece))
	b = AppendString(b, s.Key.Grouped)
	b = AppendFloat(b, s.ProtectThreshold)
	b = AppendMetadata(b, s.Metadata)
	b = AppendString(b, s.Selector.Type)
	b = AppendString(b, s.Selector.Expression)
	for _, in := range s.Instances() {
		b = AppendString(b, in.IP)
		b = AppendInt(b, int64(in.Port))
		b = AppendString(b, in.Cluster)
		b = AppendString(b, in.App)
		b = AppendDouble(b, in.Weight)
		b = strconv.AppendBool(b, in.Healthy)
		b = strconv.AppendBool(b, in.Enabled)
		b = strconv.AppendBool(b, in.Ephemeral)
		if b = AppendMetadata(b, in.Metadata); len(b) > piece {
			hash.Write(b)
			b = b[:0]
		}
	}
	hash.Write(b)
	return hex.EncodeToString(hash.Sum(b[:0])[:16])
}
