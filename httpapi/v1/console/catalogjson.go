package console

import (
	"encoding/json"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// serviceDetail is a service as the console shows it.
type serviceDetail struct {
	Service  serviceSettings   `json:"service"`
	Clusters []clusterSettings `json:"clusters"`
}

type serviceSettings struct {
	Name             string          `json:"name"`
	ProtectThreshold encode.Float    `json:"protectThreshold"`
	Group            string          `json:"groupName"`
	Selector         json.RawMessage `json:"selector"`
	Metadata         encode.Metadata `json:"metadata"`
}

// clusterSettings are a cluster's, with the two ports that follow its check port and the two
// that Nacos 1.4 never changes.
type clusterSettings struct {
	ServiceName      string          `json:"serviceName"`
	Name             string          `json:"name"`
	Checker          encode.Checker  `json:"healthChecker"`
	DefaultPort      int             `json:"defaultPort"`
	DefaultCheckPort int             `json:"defaultCheckPort"`
	UseInstancePort  bool            `json:"useIPPort4Check"`
	Metadata         encode.Metadata `json:"metadata"`
	SiteGroup        string          `json:"sitegroup"`
	CheckPort        uint16          `json:"defCkport"`
	Empty            bool            `json:"empty"`
	IPPort           uint16          `json:"defIPPort"`
}

// defaultPort is what Nacos says of every cluster.
const defaultPort = 80

func detailOf(s *registry.Service, nacos2 bool) serviceDetail {
	d := serviceDetail{Clusters: make([]clusterSettings, 0, len(s.Clusters)), Service: serviceSettings{
		Name: s.Key.Name(), ProtectThreshold: encode.Float(s.ProtectThreshold), Group: s.Key.Group(),
		Selector: encode.V1Selector(s.Selector, nacos2), Metadata: encode.Metadata(s.Metadata),
	}}
	for _, c := range s.Clusters {
		checkPort := defaultPort
		if nacos2 {
			checkPort = int(c.CheckPort)
		}
		d.Clusters = append(d.Clusters, clusterSettings{
			ServiceName: s.Key.Grouped, Name: c.Name, Checker: encode.Checker(c.Checker), DefaultPort: defaultPort,
			DefaultCheckPort: checkPort, UseInstancePort: c.UseInstancePort, Metadata: encode.Metadata(c.Metadata),
			CheckPort: c.CheckPort, Empty: !encode.HasCluster(s, c.Name), IPPort: c.CheckPort,
		})
	}
	return d
}

// servicePage is a page of services with their numbers; Count is that of all that match.
type servicePage struct {
	Services []serviceRow `json:"serviceList"`
	Count    int          `json:"count"`
}

type serviceRow struct {
	Name      string `json:"name"`
	Group     string `json:"groupName"`
	Clusters  int    `json:"clusterCount"`
	Instances int    `json:"ipCount"`
	Healthy   int    `json:"healthyInstanceCount"`
	Protected string `json:"triggerFlag"` // a boolean as a text
}

func rowsOf(services []*registry.Service, asNacos2 bool) []serviceRow {
	rows := make([]serviceRow, 0, len(services))
	for _, s := range services {
		healthy := 0
		for _, in := range s.Instances() {
			if in.Healthy {
				healthy++
			}
		}
		allDown := s.Len() > 0 && healthy == 0
		protected := s.Protects(healthy, s.Len()) || allDown && !asNacos2
		rows = append(rows, serviceRow{
			Name: s.Key.Name(), Group: s.Key.Group(), Clusters: len(s.Clusters), Instances: s.Len(),
			Healthy: healthy, Protected: strconv.FormatBool(protected),
		})
	}
	return rows
}

// serviceHosts is a service with its instances by cluster.
type serviceHosts struct {
	Name     string                  `json:"serviceName"`
	Group    string                  `json:"groupName"`
	Clusters map[string]clusterHosts `json:"clusterMap"`
	Metadata encode.Metadata         `json:"metadata"`
	*blankService
}

type clusterHosts struct {
	Hosts []host `json:"hosts"`
	*blankCluster
}

// blankService and blankCluster are fields that Nacos 2 sends in this list and never fills.
type blankService struct {
	Namespace        any          `json:"namespace"`
	ProtectThreshold encode.Float `json:"protectThreshold"`
	Selector         any          `json:"selector"`
	Ephemeral        any          `json:"ephemeral"`
}

type blankCluster struct {
	Name     any `json:"clusterName"`
	Checker  any `json:"healthChecker"`
	Metadata any `json:"metadata"`
}

type host struct {
	Valid    bool            `json:"valid"`
	Metadata encode.Metadata `json:"metadata"`
	Port     uint16          `json:"port"`
	IP       string          `json:"ip"`
	Weight   encode.Double   `json:"weight"`
	Enabled  bool            `json:"enabled"`
}

func hostsOf(services []*registry.Service, nacos2 bool) []serviceHosts {
	var ofService *blankService
	var ofCluster *blankCluster
	if nacos2 {
		ofService, ofCluster = &blankService{}, &blankCluster{}
	}
	list := make([]serviceHosts, 0, len(services))
	for _, s := range services {
		clusters := make(map[string]clusterHosts, len(s.Clusters))
		for _, c := range s.Clusters {
			hosts := make([]host, 0)
			for _, in := range s.InCluster(c.Name) {
				hosts = append(hosts, host{Valid: in.Healthy, Metadata: encode.Metadata(in.Metadata), Port: in.Port,
					IP: in.IP, Weight: encode.Double(in.Weight), Enabled: in.Enabled})
			}
			clusters[c.Name] = clusterHosts{hosts, ofCluster}
		}
		list = append(list, serviceHosts{s.Key.Name(), s.Key.Group(), clusters, encode.Metadata(s.Metadata), ofService})
	}
	return list
}
