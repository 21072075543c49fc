package explain

import "github.com/rollcall-io/rollcall/internal/protocol/dubbo"

// frameworks warns of a list in which Spring Cloud's consumers find Dubbo's ports, and send HTTP to them.
func (n *inquiry) frameworks() {
	hasSpring := false
	var ofDubbo []string
	for _, in := range n.view.Service.Instances() {
		source, _ := in.Metadata.Get("preserved.register.source")
		switch {
		case !in.Enabled || !n.q.Query.Wants(in):
		case source == "SPRING_CLOUD":
			hasSpring = true
		case dubbo.IsProvider(in.Metadata):
			ofDubbo = append(ofDubbo, hostPort(in.IP, in.Port))
		}
	}
	if !hasSpring || len(ofDubbo) == 0 {
		return
	}
	n.Summary += " The service mixes Dubbo's instances with Spring Cloud's."
	n.fact("frameworks", false, "%d of Dubbo, such as %s, which Spring Cloud's consumers call too; "+
		"give Dubbo's providers and consumers another group, as with group=DUBBO in %s", len(ofDubbo), ofDubbo[0], dubbo.Registry)
}
