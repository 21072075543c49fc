package encode

import (
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	consumerLabel = "CONSUMER.label."
	providerLabel = "PROVIDER.label."
)

// AppendUpdated appends the keys of instances that were changed.
func AppendUpdated(b []byte, touched []registry.Target) []byte {
	b = append(b, '[')
	for i, t := range touched {
		if i > 0 {
			b = append(b, ',')
		}
		kind := ":persist"
		if t.Ephemeral {
			kind = ":ephemeral"
		}
		b = AppendString(b, t.DatumKey()+kind)
	}
	return append(b, ']')
}

// AppendStatuses appends the instances of a service, each with its real health.
func AppendStatuses(b []byte, service *registry.Service) []byte {
	for i, in := range service.Instances() {
		if i > 0 {
			b = append(b, ',')
		}
		b = AppendString(b, in.IP+":"+strconv.Itoa(int(in.Port))+"_"+strconv.FormatBool(in.Healthy))
	}
	return b
}

// AppendChecker appends the probe of a cluster as Nacos prints it.
func AppendChecker(b []byte, c registry.Checker) []byte {
	b = AppendString(append(b, `{"type":`...), c.Type)
	switch c.Type {
	case registry.CheckHTTP:
		b = AppendString(append(b, `,"path":`...), c.Path)
		b = AppendString(append(b, `,"headers":`...), c.Headers)
		b = AppendInt(append(b, `,"expectedResponseCode":`...), int64(c.ExpectedCode))
	case registry.CheckMySQL:
		b = AppendString(append(b, `,"user":`...), c.User)
		b = AppendString(append(b, `,"pwd":`...), c.Password)
		b = AppendString(append(b, `,"cmd":`...), c.Command)
	}
	return append(b, '}')
}

// AppendTimeouts appends the life of an instance and how its id is made. Nacos leaves the
// generator out when the metadata holds other keys and not that one.
func AppendTimeouts(b []byte, in *registry.Instance) []byte {
	b = AppendInt(append(b, `,"instanceHeartBeatInterval":`...), int64(in.Timeouts.Interval))
	b = AppendInt(append(b, `,"instanceHeartBeatTimeOut":`...), int64(in.Timeouts.Beat))
	b = AppendInt(append(b, `,"ipDeleteTimeout":`...), int64(in.Timeouts.Delete))
	if generator, found := in.Metadata.Get(registry.KeyIDGenerator); found {
		b = AppendString(append(b, `,"instanceIdGenerator":`...), generator)
	} else if len(in.Metadata) == 0 {
		b = append(b, `,"instanceIdGenerator":"simple"`...)
	}
	return b
}

// SelectorLabels are the labels of an expression such as
// `CONSUMER.label.A = PROVIDER.label.A & CONSUMER.label.B = PROVIDER.label.B`.
func SelectorLabels(expression string) (labels []string, ok bool) {
	expression = strings.Join(strings.Fields(expression), "")
	if expression == "" {
		return nil, true
	}
	for _, term := range strings.Split(expression, "&") {
		left, right, _ := strings.Cut(term, "=")
		label, isConsumer := strings.CutPrefix(left, consumerLabel)
		other, isProvider := strings.CutPrefix(right, providerLabel)
		if !isConsumer || !isProvider || label == "" || label != other {
			return nil, false
		}
		labels = append(labels, label)
	}
	return labels, true
}

// AppendSelector appends the selector of a service as Nacos 1 prints it.
func AppendSelector(b []byte, s registry.Selector) []byte {
	if s.Type != registry.SelectorLabel {
		return append(b, `{"type":"none"}`...)
	}
	b = AppendString(append(b, `{"type":"label","expression":`...), s.Expression)
	b = append(b, `,"labels":[`...)
	labels, _ := SelectorLabels(s.Expression) // it was parsed before it was stored
	for i, label := range labels {
		if i > 0 {
			b = append(b, ',')
		}
		b = AppendString(b, label)
	}
	return append(b, "]}"...)
}

// HasCluster tells whether the service has an instance in the cluster.
func HasCluster(s *registry.Service, cluster string) bool {
	for _, in := range s.Instances() {
		if in.Cluster == cluster {
			return true
		}
	}
	return false
}

// AppendHostV2 appends an instance as Nacos 2 shows it.
func AppendHostV2(b []byte, key registry.ServiceKey, in *registry.Instance, healthy bool) []byte {
	b = append(b, '{')
	if in.InstanceID != "" {
		b = append(AppendString(append(b, `"instanceId":`...), in.InstanceID), ',')
	}
	return AppendFieldsV2(b, key, in, healthy)
}

// AppendFieldsV2 is AppendHostV2 for an object that the caller has opened.
func AppendFieldsV2(b []byte, key registry.ServiceKey, in *registry.Instance, healthy bool) []byte {
	b = AppendString(append(b, `"ip":`...), in.IP)
	b = AppendInt(append(b, `,"port":`...), int64(in.Port))
	b = AppendDouble(append(b, `,"weight":`...), in.Weight)
	b = AppendBool(append(b, `,"healthy":`...), healthy)
	b = AppendBool(append(b, `,"enabled":`...), in.Enabled)
	b = AppendBool(append(b, `,"ephemeral":`...), in.Ephemeral)
	b = AppendString(append(b, `,"clusterName":`...), in.Cluster)
	b = AppendString(append(b, `,"serviceName":`...), key.Grouped)
	b = AppendMetadata(append(b, `,"metadata":`...), in.Metadata)
	return append(AppendTimeouts(b, in), '}')
}
