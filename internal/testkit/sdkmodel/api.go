package sdkmodel

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"
)

// Instance is ephemeral and enabled.
type Instance struct {
	IP       string
	Port     int
	Metadata map[string]string
	// Weight 0 means 1.
	Weight float64
	// Cluster "" means DEFAULT.
	Cluster string `json:"clusterName"`
}

// Discovery is a client for one namespace and group. Its methods are safe for concurrent use.
type Discovery interface {
	Register(service string, in Instance) error
	Deregister(service string, in Instance) error
	// Subscribe has the lists of a service given to the Observer, also after an error.
	Subscribe(service string) error
	// Close ends the client as a killed process would, without a deregistration.
	Close()
}

// Configuration is a client for one namespace. Its methods are safe for concurrent use.
type Configuration interface {
	// Read returns "" if the node has no content. Where it returns an error, Java's getConfig returns null.
	Read(group, dataID string) (string, error)
	Publish(group, dataID, content string) error
	// Listen does not block. changed gets each content that the SDK would give its listener, in order and from
	// one goroutine: the first one, and "" after a deletion. It is not called while there has never been a content.
	Listen(group, dataID string, changed func(content string))
	// Listening returns the index of the node from which the client expects to hear of changes: that of its long
	// poll, or that of a connection on which its last listen succeeded.
	Listening() (node int, ok bool)
	Close()
}

// Requester is a client of Java1.
type Requester interface {
	// Awaits reports whether a request to the node with that index is under way.
	Awaits(node int) bool
}

// StartDiscovery blocks for the attempts of a start, of which Java1 makes none. The caller closes the result.
func StartDiscovery(o Options) Discovery {
	if o.SDK.HTTP() {
		return startHTTPNaming(o.observed())
	}
	return StartNaming(o)
}

// StartConfiguration blocks for the attempts of a start, of which Java1 makes none. The caller closes the result.
func StartConfiguration(o Options) Configuration {
	if o.SDK.HTTP() {
		return startHTTPConfigs(o.observed())
	}
	return StartConfigs(o)
}

// Step is what a client was doing when something failed.
type Step int

// The steps. Keeping fails when a connection is given up or ends. Java1 has only the first two.
const (
	Connecting Step = iota
	Calling
	Checking
	Keeping
)

// Observer hears what a client sees. Its methods are called from several goroutines, and must neither block nor call the client.
type Observer interface {
	// Listed gets each list that the SDK's cache takes, one at a time and in that order. body is JSON with
	// "hosts" at the top or under "serviceInfo". Listed must not keep it.
	Listed(service string, body []byte)
	// Failed gets each failed attempt and try, also if a later one succeeds.
	Failed(step Step, err error)
}

// EmptyObserver is an Observer that also hears of the lists that the SDK ignores only because they are empty.
type EmptyObserver interface {
	// IgnoredEmpty is called in place of Listed.
	IgnoredEmpty(service string, body []byte)
}

// PollObserver is an Observer that also hears of Java1's requests for lists.
type PollObserver interface {
	// Polled is called when one has ended, after all its tries and before Listed. node is the index of the one
	// that responded, or -1 with an error.
	Polled(service string, node int, began time.Time, err error)
}

// OriginObserver is an Observer that also hears where each list came from.
type OriginObserver interface {
	// Received is called right before each Listed and IgnoredEmpty, with no other list in between. node is the
	// index of the sender. For a UDP push it is the first node on the sender's host, or -1 if there is none.
	Received(service string, node int, pushed bool)
}

// origin is how a list reached the client.
type origin struct {
	node   int
	pushed bool
}

func (o *Options) received(service string, from origin) {
	if observer, wants := o.Observer.(OriginObserver); wants {
		observer.Received(service, from.node, from.pushed)
	}
}

// RedoObserver is an Observer that also hears of the registrations that the SDK repeats by itself.
type RedoObserver interface {
	// Repeated is called when one has ended, with any outcome. began is when the SDK chose what to repeat.
	Repeated(service string, all []Instance, began time.Time)
}

func (o *Options) repeated(service string, all []Instance, began time.Time) {
	if observer, wants := o.Observer.(RedoObserver); wants {
		observer.Repeated(service, all, began)
	}
}

// Options configure a client.
type Options struct {
	SDK SDK
	// Nodes are addresses, host:port, of the port that the SDK uses. A request to move finds a node by its host alone.
	Nodes []string
	// Seed stands for the SDK's random numbers. Where nodes are taken in turn, it picks the first, modulo their number.
	Seed int
	// Source, if valid, is the address that the client connects from and reports as its own.
	Source netip.Addr
	// Reports, unless empty, is the address that a gRPC client reports instead, as the Go SDK does with Docker's bridge.
	Reports string
	// Application, unless empty, is the name that a gRPC client reports, as Java does with project.name.
	Application string
	// Namespace is an id, or empty for the default one.
	Namespace string
	// Group, unless empty, is that of a gRPC client's services.
	Group string
	// Cluster, unless empty, has the nodes filter the lists of all subscriptions. Java 1.4 asks for that, and so did
	// earlier gRPC SDKs. The modelled versions of those would filter the whole list themselves.
	Cluster string
	// Username and Password, unless empty, log in.
	Username, Password string
	// RenewsLogin logs in again when Go's AutoRefresh does. That is also the earliest time at which Java's timer does,
	// except that Java 2.5 also logs in after a 403. Python renews within a call, which is not modelled.
	RenewsLogin bool
	// Firewalled drops the UDP pushes to a client of Java1, which then learns of changes only by its polls.
	Firewalled bool
	// Observer may be nil.
	Observer Observer
}

func (o Options) observed() Options {
	if o.Observer == nil {
		o.Observer = unobserved{}
	}
	return o
}

func (o *Options) namingNamespace() string { return cmp.Or(o.Namespace, "public") }

func (o *Options) group() string { return cmp.Or(o.Group, "DEFAULT_GROUP") }

// nodeOn is the index of the first node on a host, or -1.
func (o *Options) nodeOn(host string) int {
	return slices.IndexFunc(o.Nodes, func(addr string) bool {
		h, _, _ := net.SplitHostPort(addr) // an address without a port matches nothing
		return h == host && h != ""
	})
}

type unobserved struct{}

func (unobserved) Listed(string, []byte) {}
func (unobserved) Failed(Step, error)    {}

func (in Instance) json() []byte {
	return fmt.Appendf(nil, `{"ip":%s,"port":%d,"weight":%s,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":%q,"metadata":%s}`,
		jsonOf(in.IP), in.Port, in.weight(), in.cluster(), in.metadataJSON())
}

func (in Instance) weight() string {
	if in.Weight == 0 {
		return "1.0"
	}
	return strconv.FormatFloat(in.Weight, 'f', -1, 64)
}

func (in Instance) cluster() string { return cmp.Or(in.Cluster, "DEFAULT") }

func (in Instance) metadataJSON() string {
	if len(in.Metadata) == 0 {
		return "{}"
	}
	return jsonOf(in.Metadata)
}

func jsonOf[T string | map[string]string](v T) string {
	text, _ := json.Marshal(v) // cannot fail for these types
	return string(text)
}
