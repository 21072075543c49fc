package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

func TestBrackets_EveryRouteTakesThemAroundIPv6(t *testing.T) {
	const at = "?serviceName=DEFAULT_GROUP@@s&ip=[::1]&port=80"
	plain := strings.Replace(at, "DEFAULT_GROUP@@", "", 1)
	for _, family := range [][]string{
		{"POST /v1/ns/instance" + at, "PUT /v1/ns/instance" + at, "PATCH /v1/ns/instance" + at + "&weight=2",
			"PUT /v1/ns/instance/beat" + at, "GET /v1/ns/instance" + at, "GET /v1/ns/instance/list" + at, "DELETE /v1/ns/instance" + at},
		{"POST /v2/ns/instance" + plain, "PUT /v2/ns/instance" + plain, "GET /v2/ns/instance" + plain,
			"GET /v2/ns/instance/list?serviceName=s", "GET /v2/ns/client?clientId=[::1]:80%23true", "DELETE /v2/ns/instance" + plain},
		{"POST /v3/client/ns/instance" + plain, "PUT /v3/admin/ns/instance" + plain, "GET /v3/admin/ns/instance" + plain,
			"GET /v3/client/ns/instance/list" + plain, "DELETE /v3/client/ns/instance" + plain},
	} {
		s, f := newTestServer(t, nil)
		for _, line := range family {
			method, target, _ := strings.Cut(line, " ")
			w := do(s, method, "/nacos"+target)
			if w.Code != http.StatusOK || method == http.MethodGet && !strings.Contains(w.Body.String(), `p":"[::1]"`) {
				t.Errorf("%s: %d %s", line, w.Code, w.Body)
			}
		}
		for _, ip := range []string{"[127.0.0.1]", "[host]", "[]", "[::1", "[[::1]]", "[::1]:80"} {
			if w := do(s, http.MethodPost, "/nacos"+strings.Replace(family[0][len("POST "):], "[::1]", ip, 1)); w.Code != http.StatusBadRequest {
				t.Errorf("%s with %s: %d %s", family[0], ip, w.Code, w.Body)
			}
		}
		if _, instances := f.Counts(); instances != 0 {
			t.Errorf("%d instances are left after %s", instances, family[len(family)-1])
		}
	}
}

// The Java SDK puts its own IPv6 address in brackets.
func TestBrackets_AroundTheAddressOfAUDPSubscriber(t *testing.T) {
	for _, target := range []string{
		"/nacos/v1/ns/instance/list?serviceName=s&clientIP=[::1]&udpPort=7000", "/nacos/v2/ns/instance/list?serviceName=s&ip=[::1]&port=7000",
	} {
		p := &fakePusher{}
		s, _ := newTestServer(t, func(o *Options) { o.Pusher = p })
		askAs(s, target, "Nacos-Java-Client:v1.4.7")
		if len(p.subs) != 1 || p.subs[0].Addr.String() != "[::1]:7000" {
			t.Fatalf("%s: subscribers %v", target, p.subs)
		}
		if _, body := askAs(s, "/nacos/v3/admin/ns/client/service/subscriber/list?serviceName=s&ip=[::1]", "curl"); !strings.Contains(body, "[::1]:7000") {
			t.Errorf("the search for it: %s", body)
		}
	}
}
