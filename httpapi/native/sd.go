package native

import (
	"iter"
	"net"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

// labelPrefix marks labels that Prometheus drops after relabeling.
const labelPrefix = "__meta_rollcall_"

// targets answers in the format of Prometheus' HTTP service discovery, which has no paging.
// Unhealthy and disabled instances are included: a target that vanished could not raise an alert.
func (h instances) targets(c *rest.Call, f *InstanceFilter) iter.Seq[apiv1.TargetGroup] {
	return func(yield func(apiv1.TargetGroup) bool) {
		for p := range h.instancesIn(c, f) {
			if !yield(targetOf(p)) {
				return
			}
		}
	}
}

func targetOf(p placed) apiv1.TargetGroup {
	ip, port := registry.BareIP(p.IP), strconv.Itoa(int(p.Port))
	labels := map[string]string{
		labelPrefix + "namespace": p.service.Namespace,
		labelPrefix + "group":     p.service.Group(),
		labelPrefix + "service":   p.service.FullName(),
		labelPrefix + "cluster":   p.Cluster,
		labelPrefix + "ip":        ip,
		labelPrefix + "port":      port,
		labelPrefix + "healthy":   strconv.FormatBool(p.Healthy),
		labelPrefix + "enabled":   strconv.FormatBool(p.Enabled),
	}
	for _, pair := range p.Metadata {
		labels[labelPrefix+"metadata_"+strings.Map(labelRune, pair.Key)] = pair.Value
	}
	return apiv1.TargetGroup{Targets: []string{net.JoinHostPort(ip, port)}, Labels: labels}
}

// labelRune replaces what a label name must not hold; one bad name makes Prometheus drop the answer.
func labelRune(r rune) rune {
	if r < utf8.RuneSelf && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
		return r
	}
	return '_'
}
