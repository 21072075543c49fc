package sdkmodel

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"time"
)

// Instance is ephemeral and enabled, and has weight 1.
type Instance struct {
	IP       string
	Port     int
	Metadata map[string]string
}

// Discovery is a client for the default namespace and group. Its methods are safe for concurrent use.
type Discovery interface {
	Register(service string, in Instance) error
	Deregister(service string, in Instance) error
	// Subscribe has the lists of a service given to the Observer, also after an error.
	Subscribe(service string) error
	// Close ends the client as a killed process would, without a deregistration.
	Close()
}

// Configuration is a client for the default namespace. Its methods are safe for concurrent use.
type Configuration interface {
	// Read returns "" if the node has no content. Where it returns an error, Java's getConfig returns null.
	Read(group, dataID string) (string, error)
	Publish(group, dataID, content string) error
	// Listen does not block. changed gets each content that the SDK would give its listener, in order and from
	// one goroutine: the first one, and "" after a deletion. It is not called while there has never been a content.
	Listen(group, dataID string, changed func(content string))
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

// RedoObserver is an Observer that also hears of the registrations that the SDK repeats by itself.
type RedoObserver interface {
	// Repeated is called when one has ended, with any outcome.
	Repeated(in Instance, began time.Time)
}

func (o *Options) repeated(in Instance, began time.Time) {
	if observer, wants := o.Observer.(RedoObserver); wants {
		observer.Repeated(in, began)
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
	// Application, unless empty, is the name that a gRPC client reports, as Java does with project.name.
	Application string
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

type unobserved struct{}

func (unobserved) Listed(string, []byte) {}
func (unobserved) Failed(Step, error)    {}

func (in Instance) json() []byte {
	return fmt.Appendf(nil, `{"ip":%s,"port":%d,"weight":1.0,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT","metadata":%s}`,
		jsonOf(in.IP), in.Port, in.metadataJSON())
}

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
