package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Clock shows the minutes and seconds of a time.
func Clock(t time.Time) string {
	if t.Equal(Never) {
		return "the end"
	}
	return t.Format("04:05.000")
}

func (s Span) String() string { return Clock(s.From) + " to " + Clock(s.To) }

func (c Call) String() string {
	text := fmt.Sprintf("%v %s", c.Span, c.Op)
	switch {
	case c.Op == Register:
		text += " " + Values{c.Weight, c.Metadata}.String()
	case c.Enabled != nil:
		text += fmt.Sprint(" enabled=", *c.Enabled)
	case !c.GoneBy.IsZero():
		text += ", to be gone by " + Clock(c.GoneBy)
	}
	if !c.Acked {
		text += ", failed: " + c.Error
	}
	return text
}

// Lists judges every list of every consumer. An instance gets one violation for each rule, with its history.
// It returns the instances that needed an excuse.
func (r *Report) Lists(instances []Instance, consumers []Consumer) (excused map[Reason]map[string]bool) {
	v := Judge(instances, consumers)
	r.Add(Report{Judged: v.Judged, Waived: v.Waived})
	told := map[[3]string]bool{}
	for _, f := range v.Findings {
		key := [3]string{string(f.Rule), f.Service, f.IP}
		if told[key] {
			continue
		}
		told[key] = true
		var text strings.Builder
		fmt.Fprintf(&text, "%s had %s of %s as %s from %v", f.Consumer, f.IP, f.Service, describe(f.Held), f.Span)
		if i := slices.IndexFunc(instances, func(in Instance) bool { return in.Service == f.Service && in.IP == f.IP }); i >= 0 {
			instances[i].tell(&text)
		}
		consumers[slices.IndexFunc(consumers, func(c Consumer) bool { return c.Name == f.Consumer })].tell(&text, f.Service, f.IP)
		r.Violations = append(r.Violations, Violation{f.Rule, text.String()})
	}
	return v.Excused
}

func describe(held *Values) string {
	if held == nil {
		return "absent"
	}
	return held.String()
}

func (in Instance) tell(to *strings.Builder) {
	fmt.Fprintf(to, "\n  calls for the instance of %s:", in.Provider)
	for i, c := range in.Calls {
		if i > 0 && i+1 < len(in.Calls) && !in.Calls[i-1].Acked && !c.Acked && !in.Calls[i+1].Acked {
			continue // of a series of failures, the first and the last say enough
		}
		fmt.Fprintf(to, "\n    %v", c)
	}
	for _, e := range in.Excuses {
		fmt.Fprintf(to, "\n    excused %v: %s %s", e.Span, e.Reason, e.Version)
	}
}

func (c Consumer) tell(to *strings.Builder, service, ip string) {
	fmt.Fprintf(to, "\n  %s, served %v, had it:", c.Name, Without(c.Served, c.Unsubscribed[service]...))
	last := ""
	for _, s := range c.Lists[service] {
		if now := describe(s.held(ip)); now != last {
			fmt.Fprintf(to, "\n    %s %s", Clock(s.From), now)
			last = now
		}
	}
}
