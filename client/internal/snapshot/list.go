package snapshot

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// ListKey names one list of the server: a service, seen through a choice of clusters.
type ListKey struct {
	Name     naming.ServiceName
	Clusters string // sorted, with commas; empty for all
}

// List is a list as servers send it and as it is kept on disk.
type List struct {
	Name        string `json:"name"`
	Clusters    string `json:"clusters"`
	CacheMillis int64  `json:"cacheMillis"`
	LastRefTime int64  `json:"lastRefTime"`
	Index       uint64 `json:"index,omitempty"` // on disk only
	Hosts       []Host `json:"hosts"`
	// Leaderless says that the list is from a node of rollcall that knows no leader.
	Leaderless bool `json:"-"`
	// Cluster is the id of that node's Raft cluster, if it has named one.
	Cluster string `json:"-"`
}

// Host is an instance in a List.
type Host struct {
	IP          string            `json:"ip"`
	Port        int               `json:"port"`
	Weight      float64           `json:"weight"`
	Healthy     bool              `json:"healthy"`
	Enabled     bool              `json:"enabled"`
	Ephemeral   bool              `json:"ephemeral"`
	ClusterName string            `json:"clusterName"`
	Metadata    map[string]string `json:"metadata"`
}

// ParseList reads a list; its error is that of the JSON.
func ParseList(b []byte) (List, error) {
	var l List
	if err := json.Unmarshal(b, &l); err != nil {
		return l, err
	}
	return l, nil
}

// CacheFor is how long the server wants the list to be used before it is asked for again.
func (l List) CacheFor() time.Duration {
	return min(max(time.Duration(l.CacheMillis)*time.Millisecond, time.Second), time.Minute)
}

// Instances are those of the list, in order and each once.
func (l List) Instances(name naming.ServiceName) []*Instance {
	all := make([]*Instance, 0, len(l.Hosts))
	for _, h := range l.Hosts {
		i := &Instance{
			Service: name, Cluster: cmp.Or(h.ClusterName, naming.DefaultCluster), IP: h.IP, Port: h.Port, Weight: h.Weight,
			Healthy: h.Healthy, Enabled: h.Enabled, Ephemeral: h.Ephemeral, Metadata: orEmpty(h.Metadata),
		}
		i.addr = naming.HostPort(i.IP, i.Port)
		i.hash = Hash(i.Cluster + "/" + i.addr)
		all = append(all, i)
	}
	slices.SortStableFunc(all, (*Instance).compare)
	return slices.CompactFunc(all, func(a, b *Instance) bool { return a.compare(b) == 0 })
}

// ListOf is the form on disk of a snapshot of these clusters.
func ListOf(s *Snapshot, clusters string) List {
	l := List{Name: s.service.String(), Clusters: clusters, LastRefTime: s.stamp, Index: s.index, Hosts: []Host{}}
	for _, i := range s.all {
		l.Hosts = append(l.Hosts, Host{i.IP, i.Port, i.Weight, i.Healthy, i.Enabled, i.Ephemeral, i.Cluster, i.Metadata})
	}
	return l
}

func orEmpty(m map[string]string) map[string]string {
	if m == nil {
		return map[string]string{}
	}
	return m
}
