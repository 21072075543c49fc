package diagnose

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const failoverCheck = "failover"

// checkSites makes the checks links and failover, so that a mirror gets only one repair. links is nil for a cluster without any.
func checkSites(ctx context.Context, s *cli.Session, links *apiv1.Links) []finding {
	if links == nil {
		return checkLinks(ctx, s, nil, nil)
	}
	r := newRepairs(ctx, s)
	var found apiv1.FailoverFindings
	err := s.API.Do(ctx, survey("failover/check"), &found)
	others := slices.DeleteFunc(slices.Clone(links.Mirrors), func(m apiv1.Mirror) bool {
		return slices.ContainsFunc(found.Findings, func(f apiv1.FailoverFinding) bool { return f.Mirror == m.Namespace })
	})
	findings := checkLinks(ctx, s, links, idleMirrors(ctx, r, others))
	switch {
	case err != nil:
		findings = append(findings, finding{failoverCheck, "", warned, notChecked(err), ""})
	case len(found.Findings) == 0:
		findings = append(findings, finding{failoverCheck, "", passed, "no fallback or drain keeps a service with consumers from a live mirror", ""})
	}
	for _, f := range found.Findings { // only warnings, as in checkServices
		findings = append(findings, finding{failoverCheck, "", warned, f.Problem, r.advice(f)})
	}
	return findings
}

// idleMirrors finds those that no fallback uses, and the drain that was set while a site was lost and then forgotten.
func idleMirrors(ctx context.Context, r repairs, mirrors []apiv1.Mirror) (findings []finding) {
	warn := func(detail string, repair apiv1.FailoverFinding) {
		findings = append(findings, finding{linksCheck, "", warned, detail + ", so no consumer fails over to it", r.advice(repair)})
	}
	for _, m := range mirrors {
		var rules apiv1.Page[apiv1.CountedDrain]
		if m.State == apiv1.MirrorLive {
			_ = r.API.Do(ctx, local("standing-drains", "namespace", m.Namespace), &rules) // only a warning is lost
		}
		all := slices.IndexFunc(rules.Items, func(r apiv1.CountedDrain) bool { return r.Name == "all" })
		switch {
		case all >= 0 && rules.Items[all].Reason != "":
			warn("mirror "+m.Namespace+" is drained on purpose ("+rules.Items[all].Reason+")", apiv1.FailoverFinding{})
		case all >= 0:
			warn("mirror "+m.Namespace+" is drained", apiv1.FailoverFinding{Advice: "end the drain", Drains: []apiv1.DrainSelector{rules.Items[all].DrainSelector}})
		case r.isUnused(m.Namespace) && m.State != apiv1.MirrorConnecting: // its source may be mistyped
			for _, id := range r.idsOf(m.Source) { // one finding for each, since only one of the commands may be right
				warn("no fallback uses mirror "+m.Namespace, apiv1.FailoverFinding{Advice: "add it to a fallback", Mirror: m.Namespace, Scopes: []string{id}})
			}
		}
	}
	return findings
}

// repairs writes commands that can be pasted.
type repairs struct {
	*cli.Session
	// namespaces is nil unless all are known.
	namespaces api.Namespaces
}

func newRepairs(ctx context.Context, s *cli.Session) repairs {
	var page apiv1.Page[apiv1.Namespace]
	err := s.API.Do(ctx, local("namespaces", "limit", "10000"), &page)
	if err != nil || page.Next != "" {
		return repairs{Session: s}
	}
	return repairs{s, page.Items}
}

func (r repairs) isUnused(mirror string) bool {
	return r.namespaces != nil && !slices.ContainsFunc(r.namespaces, func(n apiv1.Namespace) bool {
		return slices.ContainsFunc(n.Fallbacks, func(f apiv1.Fallback) bool { return slices.Contains(api.NamespacesOf(f.Sources), mirror) })
	})
}

// idsOf is the text itself, unless that is only the display name of some namespaces.
func (r repairs) idsOf(text string) []string {
	if ids := cli.NamespacesNamed(r.namespaces, text); len(ids) > 0 {
		return ids
	}
	return []string{text}
}

// advice ends with the commands, if there are any.
func (r repairs) advice(f apiv1.FailoverFinding) string {
	var commands []string
	if r.namespaces != nil { // or else a command could drop sources
		for _, scope := range f.Scopes {
			commands = append(commands, r.addSource(scope, f.Mirror))
		}
	}
	for _, drain := range f.Drains {
		commands = append(commands, r.undrain(drain))
	}
	if f.DrainedIP != "" {
		commands = append(commands, r.CommandLine("undrain", "-n", f.Mirror, "--ip", f.DrainedIP))
	}
	if len(commands) == 0 {
		return f.Advice
	}
	return f.Advice + ": " + strings.Join(commands, " && ")
}

// addSource keeps those sources of a fallback that exist.
func (r repairs) addSource(scope, mirror string) string {
	namespace, group, _ := strings.Cut(scope, "/")
	sources := slices.DeleteFunc(slices.Clone(r.namespaces.Sources(namespace, group)), func(source string) bool {
		id, _, _ := strings.Cut(source, "/")
		return !r.namespaces.Has(id)
	})
	return r.FallbackCommand(namespace, group, append(sources, mirror))
}

// termFlags are the flags of drain for the terms of a selector, by prefix.
var termFlags = map[string]string{
	"metadata.": "--metadata", "network=": "--inside", "network!=": "--outside", "cluster=": "--cluster", "cluster!=": "--not-cluster",
}

func (r repairs) undrain(d apiv1.DrainSelector) string {
	args := []string{"undrain"}
	if d.Service != "" {
		args = append(args, d.Service)
	}
	args = append(args, "-n", d.Namespace)
	if d.Group != "" {
		args = append(args, "-g", d.Group)
	}
	for _, term := range d.Select {
		if term == "all" {
			args = append(args, "--all")
		}
		for prefix, flag := range termFlags {
			if value, found := strings.CutPrefix(term, prefix); found {
				args = append(args, flag, value)
			}
		}
	}
	return r.CommandLine(args...)
}
