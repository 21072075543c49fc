package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// shownInstances is how many wrong instances are printed. findings.txt has them all.
const shownInstances = 8

func (r *result) print() {
	var c counts
	c.add(*r)
	took := time.Duration(0)
	if r.history != nil {
		took = r.history.End.Sub(r.history.Start).Round(time.Second)
		fmt.Printf("      %s\n      %s\n", r.coverage, r.history.Configs)
		for i, group := range r.byInstance() {
			if i < shownInstances {
				fmt.Printf("      %s (and %d more findings about it)\n", r.history.describe(group[0]), len(group)-1)
			}
		}
	}
	for _, p := range r.problems {
		fmt.Printf("FAIL  seed %d: %s\n", r.seed, p)
	}
	status := "ok  "
	if !r.passed() {
		status = "FAIL"
	}
	fmt.Printf("%s  seed %d in %s: %s\n", status, r.seed, took, c)
}

// save writes findings.txt, for people, and history.json.
func (r *result) save(dir string) error {
	if r.history == nil {
		return nil
	}
	var text strings.Builder
	r.history.writeFaults(&text)
	for _, group := range r.byInstance() {
		fmt.Fprintln(&text)
		for _, f := range group {
			fmt.Fprintln(&text, r.history.describe(f))
		}
		r.history.writeInstance(&text, group[0].IP)
	}
	data, err := json.Marshal(r.history)
	return errors.Join(err, os.WriteFile(filepath.Join(dir, "history.json"), data, 0o600),
		os.WriteFile(filepath.Join(dir, "findings.txt"), []byte(text.String()), 0o600))
}

// byInstance groups the findings, in the order in which the instances first went wrong.
func (r *result) byInstance() (groups [][]judge.Finding) {
	for _, f := range r.verdict.Findings {
		if i := slices.IndexFunc(groups, func(g []judge.Finding) bool { return g[0].IP == f.IP }); i >= 0 {
			groups[i] = append(groups[i], f)
		} else {
			groups = append(groups, []judge.Finding{f})
		}
	}
	return groups
}

func (h *history) describe(f judge.Finding) string {
	held, until := "lacked "+f.IP, ""
	if f.Held != nil {
		held = fmt.Sprintf("had %s (%s)", f.IP, f.Held)
	}
	if f.Final {
		until = ", the end"
	}
	return fmt.Sprintf("%s: %s: %s %s, %s%s", f.Fault, f.Service, f.Consumer, held, h.span(f.Span), until)
}

func (h *history) writeFaults(w io.Writer) {
	fmt.Fprintf(w, "Times are seconds since %s.\n", h.Start.Format(time.RFC3339Nano))
	for _, f := range h.Faults {
		target := f.SDK
		if f.Effect == nodeDown || f.Effect == nodeStuck {
			target = "all"
			if f.Node >= 0 {
				target = h.Nodes[f.Node]
			}
		}
		fmt.Fprintf(w, "%s  %s %s\n", h.span(f.Span), f.Effect, target)
	}
}

// writeInstance shows the calls about an instance, and what its provider sent on each connection.
func (h *history) writeInstance(w io.Writer, ip string) {
	i := slices.IndexFunc(h.Instances, func(in judge.Instance) bool { return in.IP == ip })
	if i < 0 {
		return
	}
	in := h.Instances[i]
	fmt.Fprintf(w, "  provider %s\n", in.Provider)
	for _, c := range in.Calls {
		change, _ := json.Marshal(c.Change) // plain values
		fmt.Fprintf(w, "  call %s %s %.100s\n", h.span(c.Span), change, c.Error)
	}
	for _, l := range h.Links[in.Provider] {
		end := "open"
		if l.EndedBy != "" {
			end = fmt.Sprintf("ended by the %s at %s", l.EndedBy, h.at(l.Ended))
		}
		fmt.Fprintf(w, "  connection to %s at %s, %s\n", h.Nodes[l.Node], h.at(l.Opened), end)
		for _, s := range l.Sent {
			if s.IP == ip {
				fmt.Fprintf(w, "    sent at %s: register=%t %v\n", h.at(s.At), s.Register, s.Metadata)
			}
		}
	}
	for _, r := range h.Requests[in.Provider] {
		when := h.span(judge.Span{From: r.At, To: cmp.Or(r.Ended, h.End)})
		switch {
		case r.IP != ip:
		case r.Register:
			fmt.Fprintf(w, "  registration at %s, %s: %v\n", h.Nodes[r.Node], when, r.Metadata)
		case r.Unknown:
			fmt.Fprintf(w, "  heartbeat at %s, %s: unknown instance\n", h.Nodes[r.Node], when)
		}
	}
	for _, e := range in.Excuses {
		fmt.Fprintf(w, "  excuse %s: %s\n", h.span(e.Span), e.Reason)
	}
}

func (h *history) span(s judge.Span) string { return h.at(s.From) + " to " + h.at(s.To) }

func (h *history) at(t time.Time) string {
	return fmt.Sprintf("%.2f", judge.Earlier(t, h.End).Sub(h.Start).Seconds())
}
