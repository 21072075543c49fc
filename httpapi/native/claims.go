package native

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// addClaims says where the claims on the explained instance come from. Without one it names only the service's
// instances that cannot be right.
func addClaims(out *apiv1.Explanation, service *registry.Service, in *registry.Instance, report mistakes.Report) {
	instances := service.Instances()
	claims := report.Claims
	if in != nil {
		instances = []*registry.Instance{in}
		claims = slices.DeleteFunc(claims, func(c mistakes.Claim) bool { return c.Key.Address() != in.Address })
	}
	for _, a := range mistakes.SharedAddresses(claims) {
		if a.Misleads(service) && len(out.Shared) < maxEvidence {
			shared := a.Describe(service)
			out.Shared = append(out.Shared, shared)
			out.Facts = append(out.Facts, apiv1.Fact{Check: "address", Detail: shared.Summary})
		}
	}
	if len(out.Shared) > 0 {
		out.Summary += fmt.Sprintf(" %d hosts register %s, so it cannot lead to all of them.", out.Shared[0].Total, out.Shared[0].Address)
	}
	if in != nil {
		addOrigins(out, in, claims)
	}
	addAwaited(out, instances, claims, report)
	if in != nil && in.Session != "" {
		qualifyConnection(out)
	}
}

// addOrigins adds no fact for a single claim from the instance's own host.
func addOrigins(out *apiv1.Explanation, in *registry.Instance, claims []mistakes.Claim) {
	slices.SortFunc(claims, func(a, b mistakes.Claim) int {
		return cmp.Or(strings.Compare(a.Host, b.Host), strings.Compare(a.Session, b.Session))
	})
	for _, c := range claims[:min(len(claims), 2*maxEvidence)] {
		claim := apiv1.Claim{Address: cmp.Or(c.Reported, c.Host), Agent: c.Agent, Connection: c.Session, Shown: c.Session == in.Session}
		detail := claim.Address
		if c.Host != claim.Address {
			claim.Via = c.Host
			detail += " via " + c.Host
		}
		out.Claims = append(out.Claims, claim)
		detail += fmt.Sprintf(" (%s), for %v", c.Agent, c.Age.Round(time.Second))
		if !claim.Shown {
			detail += "; a newer registration takes precedence"
		}
		if len(claims) > 1 || claim.Via != "" {
			out.Facts = append(out.Facts, apiv1.Fact{Check: "claim", OK: len(out.Shared) == 0, Detail: detail})
		}
	}
}

// addAwaited names the instances that are listed although no connection claims them any more.
func addAwaited(out *apiv1.Explanation, instances []*registry.Instance, claims []mistakes.Claim, report mistakes.Report) {
	claimed := map[registry.Address]bool{}
	for _, c := range claims {
		claimed[c.Key.Address()] = true
	}
	for _, in := range instances {
		window := report.Windows[in.Session]
		// A node that responds knows its connections better than the leader does.
		lost := window.SilentNode != "" && slices.Contains(report.Unheard, window.SilentNode)
		if claimed[in.Address] || !lost && !window.Ended || len(out.Awaited) == maxEvidence {
			continue
		}
		awaited := apiv1.Awaited{Address: topology.HostPort(in.Address), Left: apiv1.Duration(window.Left.Round(time.Second))}
		detail := awaited.Address + " has lost its connection and only awaits a reconnect"
		if window.Left > 0 {
			detail += fmt.Sprintf(", for about %v more", time.Duration(awaited.Left))
		}
		if len(out.Awaited) == 0 {
			out.Summary += " " + detail + "."
		}
		out.Awaited = append(out.Awaited, awaited)
		out.Facts = append(out.Facts, apiv1.Fact{Check: "reconnect", Detail: detail})
	}
}

// qualifyConnection keeps the facts about a session's instance from promising more than a connection shows.
func qualifyConnection(out *apiv1.Explanation) {
	for i, f := range out.Facts {
		switch {
		case f.Check == "instance" && len(out.Awaited) > 0:
			out.Facts[i].Detail = strings.Replace(f.Detail, "kept by a gRPC connection", "kept for the reconnect window", 1)
		case f.Check == "healthy" && f.OK && len(out.Awaited) == 0:
			out.Facts[i].Detail += ", which means only that its client is connected"
		}
	}
}
