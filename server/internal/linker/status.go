package linker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// Status is what this node's state and settings say. It does not block.
func (l *Linker) Status() apiv1.Links {
	out, mirrors := apiv1.Links{Mirrors: []apiv1.Mirror{}, Loans: []apiv1.Loan{}}, l.opts.Records.Mirrors()
	for _, m := range l.wanted() {
		if !mirrors.Has(m.Namespace) {
			m.Problem = cmp.Or(l.obstacle(m.Namespace), "the leader has not started it: give all members the same links")
			mirrors = mirror.With(mirrors, m)
		}
	}
	for _, m := range mirrors {
		out.Mirrors = append(out.Mirrors, l.describe(m))
	}
	for _, loan := range l.opts.Records.Loans() {
		out.Loans = append(out.Loans, apiv1.Loan{Namespace: loan.Namespace, Link: loan.Link, Expired: loan.Expired})
	}
	return out
}

// IsMirror reports whether a link writes a namespace. One that only the settings name may still have services of its own.
func (l *Linker) IsMirror(namespace string) bool { return l.opts.Records.Mirrors().Has(namespace) }

// obstacle says why a namespace cannot become a mirror, or is "".
func (l *Linker) obstacle(namespace string) string {
	if l.opts.Records.Mirrors().Has(namespace) {
		return ""
	}
	services, _ := l.opts.State.ServicesAt(namespace)
	if len(services) > 0 || slices.ContainsFunc(l.opts.Records.Fallbacks().All(), func(r *fallback.Rule) bool { return r.Namespace == namespace }) {
		return "namespace " + namespace + " has services or a fallback of its own: mirror to a new namespace"
	}
	return ""
}

// keptFor is how much longer an operator keeps a mirror, or 0.
func (l *Linker) keptFor(namespace string) time.Duration {
	return millis(max(l.opts.Records.Keeps().Until(namespace)-l.opts.Now().UnixMilli(), 0))
}

func (l *Linker) describe(m mirror.Mirror) apiv1.Mirror {
	out := apiv1.Mirror{Namespace: m.Namespace, Link: m.Link, Source: m.Source, Contact: apiv1.Time(m.Contact), TTLMs: m.TTLMs, Problem: m.Problem}
	if m.Cluster != "" {
		out.Instances = l.opts.Limits.MirrorRoom(m.Namespace).Held.Instances
	}
	if m.Contact != 0 {
		out.AgeMs = max(l.opts.Now().UnixMilli()-m.Contact, 0)
	}
	if l.keptFor(m.Namespace) > 0 {
		out.KeptUntil = apiv1.Time(l.opts.Records.Keeps().Until(m.Namespace))
	}
	switch {
	case m.Contact == 0:
		out.State, out.Problem = apiv1.MirrorConnecting, cmp.Or(m.Problem, "the first copy is under way")
	case m.Cluster == "":
		out.State = apiv1.MirrorExpired
	case m.Stale:
		out.State = apiv1.MirrorStale
	case millis(out.AgeMs) > staleAfter+2*heartbeat:
		out.State, out.Problem = apiv1.MirrorStale, "this node has had no update from a leader, or its clock is ahead"
	case m.Missing+m.Outdated > 0:
		out.State, out.Problem = apiv1.MirrorIncomplete, fmt.Sprintf("instances that are missing or outdated: %d; %s", m.Missing+m.Outdated, cmp.Or(m.Problem, "they found no room"))
	case m.Held > 0:
		out.State, out.Problem = apiv1.MirrorHolding, fmt.Sprintf("resynchronizing, because the source is a new cluster; instances that stay until its clients have returned: %d", m.Held)
	default:
		out.State = apiv1.MirrorLive
	}
	return out
}

var (
	ageDesc     = prometheus.NewDesc("rollcall_link_age_seconds", "Time since the oldest mirror of a link was last recorded as equal to its source. Up to 20 is normal.", []string{"link"}, nil)
	mirrorsDesc = prometheus.NewDesc("rollcall_link_mirrors", "Mirrors of a link by state: live, connecting, holding (resynchronizing), incomplete, stale or expired.", []string{"link", "state"}, nil)
)

// Describe implements prometheus.Collector.
func (l *Linker) Describe(out chan<- *prometheus.Desc) {
	out <- ageDesc
	out <- mirrorsDesc
}

// Collect implements prometheus.Collector. It names no namespace, since every account may read metrics.
func (l *Linker) Collect(out chan<- prometheus.Metric) {
	ages, counts := map[string]int64{}, map[[2]string]float64{}
	for _, m := range l.Status().Mirrors {
		ages[m.Link] = max(ages[m.Link], m.AgeMs)
		counts[[2]string{m.Link, m.State}]++
	}
	for name, age := range ages {
		out <- prometheus.MustNewConstMetric(ageDesc, prometheus.GaugeValue, millis(age).Seconds(), name)
		for _, state := range []string{apiv1.MirrorLive, apiv1.MirrorConnecting, apiv1.MirrorHolding, apiv1.MirrorIncomplete, apiv1.MirrorStale, apiv1.MirrorExpired} {
			out <- prometheus.MustNewConstMetric(mirrorsDesc, prometheus.GaugeValue, counts[[2]string{name, state}], name, state)
		}
	}
}
