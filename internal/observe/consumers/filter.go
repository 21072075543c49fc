package consumers

import "github.com/rollcall-io/rollcall/internal/text/ipaddr"

// Filter narrows a census on each member, before that caps its list. It travels between nodes as JSON.
// The census may have other consumers too: a member keeps those that it cannot judge alone, and 1.4.0 ignores the filter.
type Filter struct {
	// Host is an IP or the id of a connection. Port, unless 0, is that of the consumer's own address.
	Host string `json:",omitempty"`
	Port uint16 `json:",omitempty"`
	// Application is a name that topology.View.Consumer gives.
	Application string `json:",omitempty"`
	// Current, unless nil, is what History.Assess has to report.
	Current *bool `json:",omitempty"`
}

// Locates reports whether a consumer is at the filter's address, which any is if there is none.
func (f *Filter) Locates(id *Identity) bool {
	switch {
	case f.Host == "":
		return true
	case f.Port != 0:
		return f.Port == id.Addr.Port() && ipaddr.Same(f.Host, id.Addr.Addr().String())
	}
	return f.Host == id.Connection || ipaddr.Same(f.Host, id.ClientIP) || ipaddr.Same(f.Host, id.Addr.Addr().String())
}
