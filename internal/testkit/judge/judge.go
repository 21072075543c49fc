package judge

import (
	"slices"
	"time"
)

// Sighting is a list that a consumer held at some moment within the span.
type Sighting struct {
	Span
	Hosts map[string]Values // the healthy, enabled instances, by IP
	// Rewind is set if the SDK took the list at Rewind.To although it had a newer one. The sender's state was from
	// Rewind.From or later.
	Rewind Span `json:",omitzero"`
}

// held is what the list says of an instance, nil if it lacks it.
func (s Sighting) held(ip string) *Values {
	if v, listed := s.Hosts[ip]; listed {
		return &v
	}
	return nil
}

// Consumer is everything that one consumer held.
type Consumer struct {
	Name string
	// Served are the spans in which a server could reach the consumer. A change is due once the
	// consumer has been served for Lag without a break.
	Served []Span
	Lag    time.Duration
	// Unsubscribed are, by service, the spans in which the consumer was not served after all.
	Unsubscribed map[string][]Span
	// Rewinds are the times at which the SDK itself reported that it accepted an older list.
	Rewinds []time.Time
	// Paused is when its process did not run. It reads the lists of that time afterwards.
	Paused []Span
	// Cluster, unless empty, is the only one whose instances it may get.
	Cluster string `json:",omitempty"`
	// Left is set if it ended before the faults did, so that its last list need not be exact.
	Left bool
	// AddressesOnly is set when the lists carry no weights or metadata.
	AddressesOnly bool
	// Lists has the sightings of each service, in order. The last one must be exact: neither lag
	// nor excuses apply to it.
	Lists map[string][]Sighting
}

// due returns when the consumer must know what was true at t.
func (c Consumer) due(t time.Time) time.Time {
	due := Never
	for _, s := range c.Served {
		if end := later(t, s.From).Add(c.Lag); !end.After(s.To) {
			due = Earlier(due, end)
		}
	}
	return due
}

// Fault is a way in which a list can be wrong.
type Fault string

// Stale is a change that is overdue, or values that are wrong. Missing is a live instance that left a
// list. Returned is a deregistered or drained instance that came back into one.
const (
	Stale    Fault = "stale"
	Missing  Fault = "missing"
	Returned Fault = "returned"
)

// Finding is an unbroken series of sightings in which one instance was wrong in one way.
type Finding struct {
	Span
	Fault                 Fault
	Rule                  Rule
	Consumer, Service, IP string
	Held                  *Values // nil when the instance was absent
	Final                 bool    // the series includes the consumer's last list
}

// Verdict is the result of a run.
type Verdict struct {
	Findings []Finding
	// Excused has the IPs of the instances that were wrong in some list for a reason on the client's side.
	Excused map[Reason]map[string]bool
	Lists   int // how many sightings were checked
	// Judged and Waived are those of a Report.
	Judged, Waived map[Rule]int
}

func (v *Verdict) excuse(reason Reason, ip string) {
	if v.Excused[reason] == nil {
		v.Excused[reason] = map[string]bool{}
	}
	v.Excused[reason][ip] = true
}

// Count returns the number of lists that were stale, or of instances that were missing or returned.
func (v Verdict) Count(fault Fault) int {
	distinct := map[[2]string]bool{}
	for _, f := range v.Findings {
		switch {
		case f.Fault != fault:
		case fault == Stale:
			distinct[[2]string{f.Service, f.Consumer}] = true
		default:
			distinct[[2]string{f.Service, f.IP}] = true
		}
	}
	return len(distinct)
}

// Judge checks every list of every consumer.
func Judge(instances []Instance, consumers []Consumer) Verdict {
	v := Verdict{Excused: map[Reason]map[string]bool{}, Judged: map[Rule]int{}, Waived: map[Rule]int{}}
	for _, in := range slices.Concat(instances, unknown(instances, consumers)) {
		in = in.withLostEdits()
		options := in.options()
		for _, c := range consumers {
			c.Served = Without(c.Served, c.Unsubscribed[in.Service]...)
			t := newTrail(&v, in, options, c)
			if c.Cluster != "" && c.Cluster != in.Cluster {
				never := Instance{Service: in.Service, IP: in.IP}
				t = newTrail(&v, never, never.options(), c)
			}
			for i, s := range c.Lists[in.Service] {
				t.follow(s, !c.Left && i == len(c.Lists[in.Service])-1)
			}
		}
	}
	for _, c := range consumers {
		for _, sightings := range c.Lists {
			v.Lists += len(sightings)
		}
	}
	slices.SortStableFunc(v.Findings, func(a, b Finding) int { return a.From.Compare(b.From) })
	return v
}

// unknown returns an empty history for each listed address that nobody registered in that service.
func unknown(instances []Instance, consumers []Consumer) (found []Instance) {
	known := map[[2]string]bool{}
	for _, in := range instances {
		known[[2]string{in.Service, in.IP}] = true
	}
	for _, c := range consumers {
		for service, sightings := range c.Lists {
			for _, s := range sightings {
				for ip := range s.Hosts {
					if key := [2]string{service, ip}; !known[key] {
						known[key], found = true, append(found, Instance{Service: service, IP: ip})
					}
				}
			}
		}
	}
	return found
}
