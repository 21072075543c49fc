package view

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// InstanceKey converts a key.
func InstanceKey(k registry.InstanceKey) apiv1.InstanceKey {
	return apiv1.InstanceKey{ServiceKey: ServiceKey(k.Service), Cluster: k.Cluster, IP: k.IP, Port: k.Port}
}

// Owner names what keeps an instance registered.
func Owner(in *registry.Instance) string {
	switch {
	case in.Session != "":
		return apiv1.OwnerSession
	case in.Ephemeral:
		return apiv1.OwnerLease
	}
	return apiv1.OwnerPersistent
}

// Instance converts an instance. lastBeat, 0 when unknown, and now are milliseconds since 1970.
func Instance(service registry.ServiceKey, in *registry.Instance, lastBeat, now int64) apiv1.Instance {
	out := apiv1.Instance{
		InstanceKey: InstanceKey(in.In(service)), Values: values(in), Healthy: in.Healthy, Ephemeral: in.Ephemeral,
		App: in.App, Owner: Owner(in), Client: in.Session, Origin: Origin(in.Origin),
		RegisteredAt: apiv1.Time(in.Since), Revision: in.Revision(), Edited: in.Edit().Fields(),
		IgnoresWeight: dubbo.IsProvider(in.Metadata),
	}
	if in.Since != 0 {
		out.Age = apiv1.Millis(max(1, now-in.Since)) // the leader's clock may be ahead
	}
	if o := in.Override(); o != nil {
		out.Override, out.Registered = new(Override(o)), new(values(in.Edited()))
	} else if in.IsWithheld() {
		out.Registered = new(values(in.Edited()))
	}
	if !in.Ephemeral && in.Edit() != nil { // manifests describe its registration, which does not end an edit
		out.Registered = new(values(in.Registered()))
	}
	if t := in.Timeouts; out.Owner == apiv1.OwnerLease {
		out.Lease = &apiv1.Lease{Interval: apiv1.Millis(int64(t.Interval)), BeatTimeout: apiv1.Millis(int64(t.Beat)),
			DeleteTimeout: apiv1.Millis(int64(t.Delete)), LastBeat: apiv1.Time(lastBeat)}
		if lastBeat != 0 {
			out.Lease.TimeLeft = new(apiv1.Millis(max(0, lastBeat+int64(t.Delete)-now)))
		}
	}
	return out
}

func values(in *registry.Instance) apiv1.Values {
	return apiv1.Values{Weight: in.Weight, Enabled: in.Enabled, Metadata: Metadata(in.Metadata)}
}

// Origin converts an origin; nil stays nil.
func Origin(o *registry.Origin) *apiv1.Origin {
	if o == nil {
		return nil
	}
	return &apiv1.Origin{User: o.User, Address: o.Addr, Agent: o.Agent}
}

// Override converts an override.
func Override(o *registry.Override) apiv1.Override {
	out := apiv1.Override{
		InstanceKey: InstanceKey(o.Key), Author: o.Author, Since: apiv1.Time(o.Since), Revision: o.Revision,
		OverrideValues: apiv1.OverrideValues{Weight: o.Weight, Enabled: o.Enabled, Metadata: Metadata(o.Metadata),
			Reason: o.Reason, Until: apiv1.Time(o.Until)},
	}
	if d := o.Drain; d != nil {
		out.Drain = &apiv1.Drain{Host: d.Host}
		if _, left := o.Undrained(); left {
			out.Drain.Rest = &apiv1.Terms{Reason: d.Reason, Author: d.Author, Until: apiv1.Time(d.Until)}
		}
	}
	return out
}

// Event converts an event of the timeline.
func Event(e *timeline.Event) apiv1.Event {
	return apiv1.Event{
		Seq: e.Seq, Index: e.Index, Time: apiv1.Time(e.Time), ServiceKey: ServiceKey(e.Service),
		Cluster: e.Cluster, IP: e.IP, Port: e.Port, Kind: e.Kind.String(), Cause: e.Cause.String(),
		Silent: apiv1.Millis(int64(e.SilentMs)), Origin: Origin(e.Origin), Detail: e.Detail, Reason: e.Reason, Summary: e.Summary(),
	}
}

// Activity converts the minutes of the hour before now. Those without events are left out.
func Activity(minutes []timeline.Minute, now time.Time) []apiv1.Minute {
	out := []apiv1.Minute{}
	for _, m := range minutes {
		minute := apiv1.Minute{Start: apiv1.Time(m.Start), Counts: map[string]int{}}
		for kind, n := range m.Counts {
			if n > 0 {
				minute.Counts[timeline.Kind(kind).String()] = int(n)
			}
		}
		if now.Sub(minute.Start) < time.Hour {
			out = append(out, minute)
		}
	}
	return out
}
