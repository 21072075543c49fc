package anonymous

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// Names are the host names that belong to a node. The owner of any other name can point it at the node (DNS rebinding),
// and a browser then lets that owner's page read the node's responses.
type Names []string

// privateZones are those in which no outsider can have a name: loopback's, and those of Kubernetes' Services.
var privateZones = []string{".localhost", ".svc", ".svc.cluster.local"}

// Foreign reports whether a browser has sent a request under a name that is not the node's. SDKs may use any name.
func (n Names) Foreign(r *http.Request) bool { return fromBrowser(r.Header) && !n.own(r.Host) }

func (n Names) own(hostPort string) bool {
	host := strings.ToLower((&url.URL{Host: hostPort}).Hostname())
	_, notAddress := netip.ParseAddr(host)
	if notAddress == nil || !strings.Contains(host, ".") {
		return true
	}
	host = strings.TrimSuffix(host, ".")
	if slices.ContainsFunc(privateZones, func(zone string) bool { return strings.HasSuffix("."+host, zone) }) {
		return true
	}
	return slices.ContainsFunc(n, func(name string) bool { return strings.EqualFold(strings.TrimSuffix(name, "."), host) })
}

// fromBrowser needs several signs. Over plain HTTP, a page's GET to its own origin has neither Origin nor a Sec-Fetch
// header, and some browsers let the page replace User-Agent. But no page can remove Accept-Language or add Sec-Fetch-Mode.
// The fetch of Node.js sends both of those, and PowerShell calls itself Mozilla.
func fromBrowser(h http.Header) bool {
	if h["Origin"] != nil || h["Sec-Fetch-Site"] != nil {
		return true
	}
	if h["Accept-Language"] != nil && h["Sec-Fetch-Mode"] == nil {
		return true
	}
	agent := h.Get("User-Agent")
	return strings.HasPrefix(agent, "Mozilla/") && !strings.Contains(agent, "PowerShell/")
}
