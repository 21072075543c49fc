// Package explain says why an instance is or is not returned to a caller. It is a pure function
// of state, caller and question, so the API, the command line and the console give one answer.
package explain

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// Question asks why an instance is or is not in the list that a caller gets.
type Question struct {
	Service registry.ServiceKey
	// IP names the instance; without it the question is about the service. An empty Cluster and
	// a Port of 0 match any. Of several matches one that is not returned is explained.
	Cluster string
	IP      string
	Port    uint16
	// Query is what the caller asks the list for.
	Query registry.Query
	// V2 chooses the list rules of gRPC, the v2 and v3 APIs and DNS instead of those of v1.
	V2 bool
	// Now is the present time in milliseconds since 1970; it only words ages.
	Now int64
	// MayRead is the caller's permission, nil for all. An answer says nothing of refused services.
	MayRead func(registry.ServiceKey) bool
	// Mirrors are by namespace. Their state depends on the clock, so they are not part of a View.
	Mirrors map[string]Mirror
}

// View is the state that a question is answered from.
type View struct {
	// Service is the service of the question, nil when it does not exist.
	Service *registry.Service
	// Overrides are those of that service; Events are its events, the newest first.
	Overrides []*registry.Override
	Events    []*timeline.Event
	// Edits are those of that service, in the order of their keys.
	Edits []*registry.InstanceEdit
	// HeldBy, unless nil, words the standing drains that match an instance of that service; "" for none.
	HeldBy func(*registry.Instance) string
	// Source, unless nil, is the view of the service that it borrows from.
	Source *View
	// Sources are those that its fallback names, if it has one.
	Sources []string
	// All returns all services. It is called only to look for near misses.
	All func() *registry.State
}

// Verdict is the deciding reason of an answer, for programs.
type Verdict string

// The verdicts. With the first four the instance is in the list.
const (
	Returned        Verdict = "returned"
	Protected       Verdict = "protected" // unhealthy, shown as healthy by the protect threshold
	MarkedUnhealthy Verdict = "marked-unhealthy"
	ZeroWeight      Verdict = "zero-weight"

	Forbidden       Verdict = "forbidden"
	UnknownService  Verdict = "unknown-service"
	UnknownInstance Verdict = "unknown-instance"
	Gone            Verdict = "gone" // the timeline knows when and why
	OtherCluster    Verdict = "other-cluster"
	Disabled        Verdict = "disabled"
	Overridden      Verdict = "overridden" // disabled by an override
	StandingDrain   Verdict = "standing-drain"
	FailedOver      Verdict = "failed-over" // it does not serve, and a fallback replaces the list
	Unhealthy       Verdict = "unhealthy"
	Empty           Verdict = "empty" // of a service: its list has no instance
)

// Answer is one sentence and the facts behind it.
type Answer struct {
	// Returned tells whether the list has the instance, or any instance when none was named.
	Returned bool
	Verdict  Verdict
	Summary  string
	Facts    []Fact
	// NearMisses are what the caller may have meant, the likeliest first.
	NearMisses []NearMiss
	// Instance and Override are nil when there is none.
	Instance *registry.Instance
	Override *registry.Override
	// Events are those of the instance, or of the service when none was named, the newest first.
	Events []*timeline.Event
}

// Fact is the outcome of one check.
type Fact struct {
	// Check is permission, service, fallback, mirror, instance, cluster, enabled, standing-drain, healthy, probe, threshold, weight, edit, override, frameworks or connection.
	Check  string
	OK     bool
	Detail string
}

// inquiry is one answer in the making.
type inquiry struct {
	Answer
	q    Question
	view View
	// link, unless empty, copies the instances from another cluster.
	link string
}

// Explain answers a question. Whether an instance is returned is decided by the functions that
// make the lists, so the answer cannot disagree with them.
func Explain(v View, q Question) Answer {
	own := explainOwn(v, q)
	if own.Verdict == Forbidden {
		return own
	}
	if source, borrows := v.Service.Source(); borrows {
		own = borrowed(own, v, q, source)
	} else if len(v.Sources) > 0 {
		own.Facts = append(own.Facts, unusedFallback(v))
	}
	own.addMirrors(v, q)
	return own
}

func explainOwn(v View, q Question) Answer {
	n := &inquiry{q: q, view: v, link: q.Mirrors[q.Service.Namespace].Link}
	if !q.mayRead(q.Service) {
		n.fact("permission", false, "no permission to read %s", q.Service)
		n.conclude(Forbidden, "Nothing of %s is returned: the caller has no permission to read it.", q.Service)
		return n.Answer
	}
	n.fact("permission", true, "the caller may read %s", q.Service)
	n.Events = (&timeline.Query{Cluster: q.Cluster, IP: q.IP, Port: q.Port}).Filter(v.Events)
	if v.Service == nil {
		n.fact("service", false, "%s does not exist", q.Service)
		n.missing()
		return n.Answer
	}
	n.fact("service", true, "%s exists, instances: %d", q.Service, v.Service.Len())
	list := q.list(v.Service)
	if q.IP == "" {
		n.service(list)
	} else if in := n.find(list); in != nil {
		n.instance(in, list)
	} else {
		n.fact("instance", false, "%s is not registered", q.subject())
		n.missing()
	}
	n.frameworks()
	return n.Answer
}

func (n *inquiry) fact(check string, ok bool, format string, args ...any) {
	n.Facts = append(n.Facts, Fact{Check: check, OK: ok, Detail: fmt.Sprintf(format, args...)})
}

func (n *inquiry) conclude(v Verdict, format string, args ...any) {
	n.Verdict, n.Summary = v, fmt.Sprintf(format, args...)
}

func (q *Question) mayRead(k registry.ServiceKey) bool { return q.MayRead == nil || q.MayRead(k) }

func (q *Question) list(s *registry.Service) registry.Selection {
	if q.V2 {
		return registry.SelectV2(s, q.Query)
	}
	return registry.Select(s, q.Query)
}

// names tells whether the question is about the instance at an address.
func (q *Question) names(a registry.Address) bool {
	return ipaddr.Same(q.IP, a.IP) && (q.Port == 0 || a.Port == q.Port) && (q.Cluster == "" || a.Cluster == q.Cluster)
}

func (q *Question) subject() string {
	if q.IP == "" {
		return q.Service.String()
	}
	return hostPort(q.IP, q.Port)
}

func hostPort(ip string, port uint16) string {
	switch {
	case port == 0:
		return ip
	case strings.Contains(ip, ":"):
		return fmt.Sprintf("[%s]:%d", registry.BareIP(ip), port)
	}
	return fmt.Sprintf("%s:%d", ip, port)
}

// span words a number of milliseconds. Clocks of nodes differ, so a negative one counts as 0.
func span(ms int64) time.Duration {
	const most = math.MaxInt64 / int64(time.Millisecond)
	return (time.Duration(min(max(ms, 0), most)) * time.Millisecond).Round(time.Second)
}
