// Package agent drives programs that use Nacos clients: requests go to their input and
// answers and callbacks come from their output, a line of JSON each.
//
// The programs are in gov2, java, python, node and rust. A program first prints the event "ready", with the names of its
// optional abilities. It responds to each Request with a Line of the same id, handles requests concurrently, and exits
// at the end of its input. The events "push", "fuzzy" and "config" report the SDK's callbacks. The methods of this
// package show each action and its fields.
//
// The Go and Python agents make their SDKs accept empty lists. The Node.js agent uses DataClient, because the SDK's
// other configuration clients on a host are not independent.
package agent

// Host is an instance as clients give it and get it.
type Host struct {
	IP        string            `json:"ip"`
	Port      int               `json:"port"`
	Weight    float64           `json:"weight"`
	Cluster   string            `json:"cluster"`
	Healthy   bool              `json:"healthy"`
	Ephemeral bool              `json:"ephemeral"`
	Metadata  map[string]string `json:"metadata,omitempty"`
}

// Request is what an agent is to do with one of its clients.
type Request struct {
	ID        int    `json:"id"`
	Do        string `json:"do"`
	Client    string `json:"client"`
	Servers   string `json:"servers,omitempty"`
	Namespace string `json:"namespace,omitempty"`
	TLS       bool   `json:"tls,omitempty"`
	Service   string `json:"service,omitempty"`
	Group     string `json:"group,omitempty"`
	Hosts     []Host `json:"hosts,omitempty"`
	Page      int    `json:"page,omitempty"`
	Size      int    `json:"size,omitempty"`
	DataID    string `json:"dataId,omitempty"`
	Content   string `json:"content,omitempty"`
	MD5       string `json:"md5,omitempty"`
	User      string `json:"user,omitempty"`
	Password  string `json:"password,omitempty"`
	Kind      string `json:"kind,omitempty"`
	Version   string `json:"version,omitempty"`
}

// Line is an answer, which has the id of its request, or an event.
type Line struct {
	ID      int      `json:"id"`
	Event   string   `json:"event"`
	Error   string   `json:"error"`
	Client  string   `json:"client"`
	Group   string   `json:"group"`
	Service string   `json:"service"`
	DataID  string   `json:"dataId"`
	Content string   `json:"content"`
	Change  string   `json:"change"`
	Sync    string   `json:"sync"`
	Hosts   []Host   `json:"hosts"`
	Names   []string `json:"names"`
	Version string   `json:"version"`
	URLs    []string `json:"urls"`
	Count   int      `json:"count"`
	Began   int64    `json:"began"` // microseconds of the wall clock, like Ended
	Ended   int64    `json:"ended"`
}
