package native

import (
	"net"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// splitAddress reads IP:PORT or [IPv6]:PORT, as the console and the command line print addresses. It returns any
// other text whole, with ok false.
func splitAddress(text string) (ip string, port uint16, ok bool) {
	if !strings.Contains(text, ":") { // spares the error value, for each instance of a search
		return text, 0, false
	}
	ip, digits, err := net.SplitHostPort(text)
	if err != nil {
		return text, 0, false
	}
	n, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return text, 0, false
	}
	return ip, uint16(n), true
}

// fitsIP is fits for IPs, in any spelling.
func fitsIP(want, have string) bool { return want == "" || ipaddr.Same(want, have) }

// fitsAddress is fitsIP for a filter that may also be IP:PORT.
func fitsAddress(want, ip string, port uint16) bool {
	if fitsIP(want, ip) {
		return true
	}
	wantIP, wantPort, ok := splitAddress(want)
	return ok && wantPort == port && fitsIP(wantIP, ip)
}

// startsAddress reports whether text is an address, or what someone has typed of it so far. A port must be whole:
// 10.0.0.1:80 does not find port 8080.
func startsAddress(text, ip string, port uint16) bool {
	start := strings.ToLower(strings.TrimPrefix(text, "["))
	return start != "" && anySpelling(ip, func(s string) bool { return strings.HasPrefix(s, start) }) ||
		text != ":" && fitsAddress(strings.TrimSuffix(text, ":"), ip, port) || fitsAddress(text, ip, port)
}

// anySpelling tries a part of an address, which has no value to compare, on the registered and the shortest text, in lower case.
func anySpelling(ip string, matches func(string) bool) bool {
	return matches(strings.ToLower(registry.BareIP(ip))) || strings.Contains(ip, ":") && matches(ipaddr.Canonical(ip))
}

// split moves the port of an ip that is written IP:PORT into its own field.
func (f AddressFilter) split() AddressFilter {
	if ip, port, ok := splitAddress(f.IP); ok && f.Port == 0 {
		f.IP, f.Port = ip, port
	}
	return f
}
