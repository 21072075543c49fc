package diagnose

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	linksCheck   = "links"
	changeAdvice = "a new token or certificate file works at once, as does a namespace that you add to links-file; " +
		"to correct or remove a mistyped one, edit the file and restart the members one at a time, as for all other settings"
	fileAdvice = "undo the change, or once the file is right, restart the members one at a time"
)

// readLinks returns nil for a cluster without links, and for a node that is too old or not ready to tell.
func readLinks(ctx context.Context, c *api.Client) *apiv1.Links {
	var all apiv1.Links
	err := c.Do(ctx, local("links"), &all)
	if err != nil || len(all.Mirrors)+len(all.Loans) == 0 {
		return nil
	}
	return &all
}

func renderLinks(t *output.Text, all *apiv1.Links) {
	if len(all.Mirrors) > 0 {
		t.Row("MIRROR", "LINK", "SOURCE", "STATE", "INSTANCES", "AGE", "TTL", "PROBLEM")
		for _, m := range all.Mirrors {
			var age any
			if !m.Contact.IsZero() {
				age = (time.Duration(m.AgeMs) * time.Millisecond).Round(time.Second)
			}
			t.Row(m.Namespace, m.Link, m.Source, m.Condition(), m.Instances, age, time.Duration(m.TTLMs)*time.Millisecond, m.Problem)
		}
		t.Line("")
	}
	for _, l := range all.Loans {
		if l.Expired {
			t.Line("%s", expiredLoan(l))
		}
	}
}

func expiredLoan(l apiv1.Loan) string {
	return fmt.Sprintf("link %s: the export lease of namespace %s has expired, so --wait skips the other cluster if it does not respond", l.Link, l.Namespace)
}

// checkLinks has no finding for a cluster without links. state may be nil. idle are the findings of idleMirrors.
func checkLinks(ctx context.Context, s *cli.Session, state *apiv1.Links, idle []finding) []finding {
	var tried apiv1.LinkFindings
	err := s.API.Do(ctx, survey("links/check"), &tried)
	switch {
	case err != nil:
		return []finding{{linksCheck, "", warned, notChecked(err), ""}}
	case state == nil && len(tried.Links)+len(tried.Findings) == 0:
		return nil
	case state == nil:
		state = new(apiv1.Links)
	}
	findings := slices.Concat(mergeLinkFindings(tried), checkLinkTokens(tried.Tokens, time.Now()), judgeLinks(s, state), idle)
	if len(findings) == 0 {
		return []finding{{linksCheck, "", passed, "every member reaches the other cluster of " + strings.Join(tried.Links, ", "), ""}}
	}
	return findings
}

// mergeLinkFindings has one line for all members that found the same. A server that is down is only a warning while that member reaches another.
func mergeLinkFindings(tried apiv1.LinkFindings) (findings []finding) {
	for _, f := range tried.Findings {
		next := finding{linksCheck, f.Node, failed, "link " + f.Link + ": " + f.Problem, changeAdvice}
		if f.Link == "" { // about the links file
			next.Detail = f.Problem
			next.Advice = fileAdvice
		}
		if f.Unreachable {
			next.Advice = "check the other site, the network to it, and servers in the settings"
		}
		if f.Unreachable && f.OthersRespond {
			next.Result = warned
		}
		findings = mergeFinding(findings, next)
	}
	if len(tried.Unanswered) > 0 {
		findings = append(findings, finding{linksCheck, strings.Join(tried.Unanswered, ","), warned, "not checked: no response, or a release without links", ""})
	}
	return findings
}

// mergeFinding adds a finding, or only its node if another has found the same.
func mergeFinding(findings []finding, next finding) []finding {
	i := slices.IndexFunc(findings, func(earlier finding) bool { return earlier.Detail == next.Detail && earlier.Result == next.Result })
	if i < 0 {
		return append(findings, next)
	}
	findings[i].Node += "," + next.Node
	return findings
}

func judgeLinks(s *cli.Session, state *apiv1.Links) (findings []finding) {
	for _, m := range state.Mirrors {
		result := failed
		switch m.State {
		case apiv1.MirrorLive:
			continue
		case apiv1.MirrorHolding, apiv1.MirrorIncomplete:
			result = warned
		}
		detail := fmt.Sprintf("link %s: mirror %s is %s: %s", m.Link, m.Namespace, m.Condition(), m.Problem)
		findings = append(findings, finding{linksCheck, "", result, strings.TrimSuffix(detail, ": "), s.KeepAdvice(m)})
	}
	for _, l := range state.Loans {
		if l.Expired {
			findings = append(findings, finding{linksCheck, "", warned, expiredLoan(l), "run rollcall doctor in the other cluster"})
		}
	}
	return findings
}
