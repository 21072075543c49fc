package requests

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// sendAll sends one parameter of an instance in each of the calls that take it: five
// requests, the last of which has it inside a beat.
func sendAll(t *testing.T, n *cluster.Member, service, ip, port string) map[string]reply {
	t.Helper()
	params := fmt.Sprintf("?serviceName=%s&ip=%s&port=%s", service, url.QueryEscape(ip), url.QueryEscape(port))
	number := port
	if strings.Trim(port, "-0123456789") != "" || port == "" || port[0] == '0' && port != "0" {
		number = `"` + port + `"` // no number in JSON
	}
	beat := "?serviceName=" + service + "&beat=" + url.QueryEscape(fmt.Sprintf(`{"ip":"%s","port":%s}`, ip, number))
	answers := map[string]reply{}
	for name, s := range map[string]step{
		"POST":       {method: http.MethodPost, target: prefix + "/instance" + params},
		"PUT":        {method: http.MethodPut, target: prefix + "/instance" + params},
		"light beat": {method: http.MethodPut, target: prefix + "/instance/beat" + params},
		"full beat":  {method: http.MethodPut, target: prefix + "/instance/beat" + beat},
		"DELETE":     {method: http.MethodDelete, target: prefix + "/instance" + params},
	} {
		answers[name] = insist(t, n, s)
	}
	return answers
}

// TestPorts_OneRuleInEveryCall: what was no number, or none of a port, gave a 500 or
// wrapped around in one call and not in another (alibaba/nacos #461, #9680).
func TestPorts_OneRuleInEveryCall(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		for name, n := range throughBoth(c) {
			for _, good := range []string{"0", "65535", "08080", " 8080"} {
				for call, a := range sendAll(t, n, "good."+name, "10.1.0.1", good) {
					if a.status != http.StatusOK {
						t.Errorf("%s through the %s, port %q: %d %s", call, name, good, a.status, a.body)
					}
				}
			}
			for _, bad := range []string{"-1", "65536", "2147483648", "4294975376", "8080abc", "1e4", "80.5", "+", ""} {
				for call, a := range sendAll(t, n, "bad."+name, "10.1.0.1", bad) {
					if call == "light beat" && bad == "" && strings.Contains(a.body, "20404") {
						continue // as in Nacos no port is port 0, where there is nobody
					}
					if a.status != http.StatusBadRequest || !strings.Contains(a.body, "port") && (bad == "" || !strings.Contains(a.body, bad)) {
						t.Errorf("%s through the %s, port %q: %d %s", call, name, bad, a.status, a.body)
					}
				}
			}
			if hosts, err := n.List("bad." + name); err != nil || len(hosts) != 0 {
				t.Errorf("refused calls left %v, %v", hosts, err)
			}
		}
	})
}

// TestAddresses_OneRuleInEveryCall: an address that one call took was refused by another,
// so that an instance could register and never leave (alibaba/nacos #978, #2937, #10199,
// #9234; nacos-group/nacos-examples #38).
func TestAddresses_OneRuleInEveryCall(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		for name, n := range throughBoth(c) {
			for ip, want := range map[string]int{
				"2001:db8::1": 200, "::ffff:10.1.0.1": 200, "::": 200, "fe80::1%eth0": 200, "host-a.internal": 200, "10.1.0.1": 200,
				"[2001:db8::1]": 200, "[10.1.0.1]": 400, "2001:db8::1::2": 400, "999.1.1.1": 400, "1.2.3": 400, "10.1.0.1:8080": 400, "0x0a010001": 400,
				"a b": 400, strings.Repeat("h", 300): 400, "": 400,
			} {
				for call, a := range sendAll(t, n, "ip."+name, ip, "8080") {
					if call == "light beat" && want == 400 && strings.Contains(a.body, "20404") {
						continue // nobody has such an address: the client registers, and hears why not
					}
					if a.status != want {
						t.Errorf("%s through the %s, ip %q: %d %s, want %d", call, name, ip, a.status, a.body, want)
					}
				}
			}
		}
	})
}
