package nacos

import (
	"cmp"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// host is an instance in the answers of all editions.
type host struct {
	IP, ClusterName             string
	Port                        uint16
	Weight                      float64
	Healthy, Enabled, Ephemeral bool
	Metadata                    map[string]string
}

// List is the answer that a consumer gets from /v1/ns/instance/list, of Nacos or of rollcall.
type List struct{ Hosts []host }

// Instances converts the list of a service.
func (l List) Instances(service apiv1.ServiceKey) []plan.Instance {
	all := make([]plan.Instance, len(l.Hosts))
	for i, h := range l.Hosts {
		all[i] = plan.Instance{
			InstanceKey: apiv1.InstanceKey{
				ServiceKey: service, Cluster: cmp.Or(h.ClusterName, registry.DefaultCluster), IP: h.IP, Port: h.Port,
			},
			Values:  apiv1.Values{Weight: h.Weight, Enabled: h.Enabled, Metadata: h.Metadata},
			Healthy: h.Healthy, Ephemeral: h.Ephemeral,
		}
	}
	return all
}

type settings struct {
	ProtectThreshold float64
	Metadata         map[string]string
	Selector         struct{ Expression string }
}

// detail is a service in the answers of all editions.
type detail struct {
	settings                      // Nacos 3 and r-nacos
	Service    *settings          // Nacos 1 and 2
	Clusters   []cluster          // all but Nacos 3
	ClusterMap map[string]cluster // Nacos 3
}

type cluster struct {
	Name          string
	Metadata      map[string]string
	HealthChecker struct {
		Type, Path, Headers, User, Pwd, Cmd string
		ExpectedResponseCode                int
	}
	UseIPPort4Check, UseInstancePortForCheck      *bool
	DefCkport, DefaultCheckPort, HealthyCheckPort uint16 // Nacos 1, 2 and 3
}

func (d detail) service(key apiv1.ServiceKey) apiv1.Service {
	own := cmp.Or(d.Service, &d.settings)
	s := apiv1.Service{ServiceKey: key, ServiceSpec: apiv1.ServiceSpec{
		ProtectThreshold: min(own.ProtectThreshold, 1), // Nacos accepts more, with the effect of 1
		Metadata:         own.Metadata, Selector: own.Selector.Expression,
	}}
	clusters := map[string]cluster{}
	maps.Copy(clusters, d.ClusterMap)
	for _, c := range d.Clusters {
		clusters[c.Name] = c
	}
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		s.Clusters = append(s.Clusters, apiv1.ServiceCluster{Name: name, ClusterSpec: clusters[name].spec()})
	}
	return s
}

func (c cluster) spec() apiv1.ClusterSpec {
	from := c.HealthChecker
	to := apiv1.Checker{
		Type: from.Type, Path: from.Path, ExpectedCode: from.ExpectedResponseCode, User: from.User, Command: from.Cmd,
	}
	if from.Headers != "" {
		to.Headers = &from.Headers
	}
	if from.Pwd != "" {
		to.Password = &from.Pwd
	}
	if own := cmp.Or(c.UseIPPort4Check, c.UseInstancePortForCheck); own != nil && !*own {
		to.Port = cmp.Or(c.DefCkport, c.DefaultCheckPort, c.HealthyCheckPort)
	}
	return apiv1.ClusterSpec{Checker: to, Metadata: c.Metadata}
}
