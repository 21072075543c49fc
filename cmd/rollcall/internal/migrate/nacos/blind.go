package nacos

// Blind says, in sentences, what the server does not reveal over HTTP, and so no comparison covers.
func (c *Client) Blind() []string {
	all := []string{
		"Nacos does not track clients that only poll over HTTP, such as gateways: check its access log.",
		"Keys with only a beta or tagged content were not looked for, since Nacos does not list them: rollcall configs import finds them in a dump.",
	}
	if c.edition == nacos2 {
		all = append(all, "Tagged contents that rollcall lacks were looked for only in the history, which has them from Nacos 2.5 on and for 30 days.")
	} else {
		all = append(all, "Tagged contents were not looked for, since this release does not list them.")
	}
	if c.HidesEmptyClusters() {
		all = append(all, "Nacos does not list clusters without instances, or their health checks.")
	}
	if c.edition == nacos3 {
		all = append(all, "Nacos 3 does not return the attributes use, effect and schema.",
			"Nacos 3 does not list namespaces without a record: copy any that rollcall lacks with import --configs -n.")
	}
	return all
}
