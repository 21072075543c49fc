package v3

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// page is one page of a list, numbered from 1.
type page struct {
	Total  int `json:"totalCount"`
	Number int `json:"pageNumber"`
	Pages  int `json:"pagesAvailable"`
	Items  any `json:"pageItems"`
	size   int
}

func readPage(r *request.Context) (page, error) {
	number, badNumber := positive(r, "pageNo", 1)
	size, badSize := positive(r, "pageSize", 100)
	return page{Number: number, size: size}, cmp.Or(badNumber, badSize)
}

func positive(r *request.Context, name string, fallback int) (int, error) {
	n, err := r.Number(name, fallback)
	if err == nil && n < 1 {
		err = request.Illegal(fmt.Sprintf("Required parameter '%s' should be positive integer, current is %d", name, n))
	}
	return n, err
}

// fill puts the page's share of all items into it.
func fill[T, R any](p page, all []T, row func(T) R) page {
	from, to := registry.Page(len(all), p.Number, p.size)
	p.Total, p.Pages, p.Items = len(all), (len(all)+p.size-1)/p.size, envelope.Map(all[from:to], row)
	return p
}

type serviceSummary struct {
	Name      string `json:"name"`
	Group     string `json:"groupName"`
	Clusters  int    `json:"clusterCount"`
	Instances int    `json:"ipCount"`
	Healthy   int    `json:"healthyInstanceCount"`
	Protected bool   `json:"triggerFlag,string"`
}

func summaryOf(s *registry.Service) serviceSummary {
	row := serviceSummary{Name: s.Key.FullName(), Group: s.Key.Group(), Clusters: len(inUse(s)), Instances: s.Len()}
	for _, in := range s.Instances() {
		if in.Healthy {
			row.Healthy++
		}
	}
	row.Protected = s.Protects(row.Healthy, s.Len())
	return row
}

// inUse returns the clusters that have instances; Nacos 3 shows no others.
func inUse(s *registry.Service) []registry.Cluster {
	return slices.DeleteFunc(slices.Clone(s.Clusters), func(c registry.Cluster) bool {
		return len(s.InCluster(c.Name)) == 0
	})
}

// serviceDetail has two forms, withSettings and withHosts. Each leaves the other's fields null.
type serviceDetail struct {
	Namespace *string                  `json:"namespaceId"`
	Name      string                   `json:"serviceName"`
	Group     string                   `json:"groupName"`
	Clusters  map[string]clusterDetail `json:"clusterMap"`
	Metadata  encode.Metadata          `json:"metadata"`
	Threshold encode.Float             `json:"protectThreshold"`
	Selector  *selector                `json:"selector"`
	Ephemeral *bool                    `json:"ephemeral"`
}

type clusterDetail struct {
	Name            *string          `json:"clusterName"`
	Checker         *encode.Checker  `json:"healthChecker"`
	CheckPort       uint16           `json:"healthyCheckPort"`
	UseInstancePort bool             `json:"useInstancePortForCheck"`
	Metadata        *encode.Metadata `json:"metadata"`
	Hosts           json.RawMessage  `json:"hosts"`
}

type selector struct {
	Type       string   `json:"type"`
	Expression string   `json:"expression,omitempty"`
	Labels     []string `json:"labels,omitempty"`
	Context    string   `json:"contextType"`
}

func detailOf(s *registry.Service, complete func(*clusterDetail, registry.Cluster)) serviceDetail {
	d := serviceDetail{
		Name: s.Key.FullName(), Group: s.Key.Group(), Clusters: make(map[string]clusterDetail),
		Metadata: encode.Metadata(s.Metadata), Threshold: encode.Float(s.ProtectThreshold),
	}
	for _, c := range inUse(s) {
		cluster := clusterDetail{CheckPort: c.CheckPort, UseInstancePort: c.UseInstancePort}
		complete(&cluster, c)
		d.Clusters[c.Name] = cluster
	}
	return d
}

func withHosts(s *registry.Service) serviceDetail {
	return detailOf(s, func(d *clusterDetail, c registry.Cluster) {
		d.Hosts = appendHosts(nil, s.Key, envelope.Map(s.InCluster(c.Name), asItIs))
	})
}

func withSettings(s *registry.Service) serviceDetail {
	d := detailOf(s, func(d *clusterDetail, c registry.Cluster) {
		d.Name, d.Checker, d.Metadata = &c.Name, new(encode.Checker(c.Checker)), new(encode.Metadata(c.Metadata))
	})
	d.Namespace, d.Ephemeral = &s.Key.Namespace, new(v2.IsEphemeral(s))
	d.Selector = &selector{Type: registry.SelectorNone, Context: "NONE"}
	if s.Selector.Type == registry.SelectorLabel {
		labels, _ := encode.SelectorLabels(s.Selector.Expression) // parsed before it was stored
		d.Selector = &selector{registry.SelectorLabel, s.Selector.Expression, labels, "CMDB"}
	}
	return d
}
