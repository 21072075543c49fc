package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/twogroups"
)

// The walk of all routes looks for the names of what is hidden. Here a name is known, and what is derived from it must not show.
func TestViews_DeriveNothingFromHiddenServices(t *testing.T) {
	w := twogroups.Start(t)
	in := func(group, service string, body grpcclient.Object) grpcclient.Object {
		body["groupName"], body["serviceName"] = group, service
		return body
	}
	provide := func(c *grpcclient.Client, group, service string) {
		c.OK("InstanceRequest", in(group, service, grpcclient.InstanceBody("", "registerInstance", "127.0.0.9", 80)))
	}
	subscribe := func(c *grpcclient.Client, group, service string) {
		c.OK("SubscribeServiceRequest", in(group, service, grpcclient.Object{"subscribe": true}))
	}
	// web needs base only through middle, which is hidden.
	middle, web := w.Dial(twogroups.Owner), w.Dial(twogroups.Owner)
	provide(w.Dial(twogroups.Owner), twogroups.Mine, "base")
	provide(middle, twogroups.Theirs, "middle")
	subscribe(middle, twogroups.Mine, "base")
	provide(web, twogroups.Mine, "web")
	subscribe(web, twogroups.Theirs, "middle")
	subscribe(web, twogroups.Mine, "middle")
	if code, _ := w.Dial(twogroups.Reader).Code("SubscribeServiceRequest", in(twogroups.Theirs, "middle", grpcclient.Object{"subscribe": true})); code != http.StatusForbidden {
		t.Fatal(code)
	}
	w.Dial(twogroups.Owner).PublishConfig(grpcclient.Config{Group: twogroups.Theirs, DataID: "report.yaml"}, "a: 1", nil)
	for _, service := range []string{twogroups.Mine + "&service=report", twogroups.Theirs + "&service=job"} {
		a := must(w.Call(http.MethodPut, "/api/v1/service/minimum?group="+service, `{"minInstances":2}`,
			"Content-Type: application/json", "Authorization: Bearer "+w.Token(twogroups.Owner)))
		if a.Status != http.StatusOK {
			t.Fatal(a)
		}
	}
	for target, derived := range map[string][]string{
		"/problems": {`"near_miss"`, `"denied"`, `"job"`, "report.yaml", `"no_failover"`, "-refused"},
		"/explain?group=MINE&service=" + twogroups.Stranded: {`"failover"`},
		"/graph?group=MINE&service=base":                    {`"name":"middle"`, `"name":"web"`},
		"/applications":                                     {`"name":"middle"`},
		"/services?q=midle":                                 {`"suggestion"`},
		"/applications?q=midle":                             {`"suggestion"`},
		"/subscribers?group=MINE":                           {`"application":"middle"`},
		"/mistakes":                                         {"-refused", `"read_config"`, `"namespace_name"`},
	} {
		for user, shown := range map[string]bool{twogroups.Auditor: true, twogroups.Reader: false} {
			a := must(w.Call(http.MethodGet, "/api/v1"+target, "", "Authorization: Bearer "+w.Token(user)))
			for _, text := range derived {
				if a.Status != http.StatusOK || strings.Contains(a.Body, text) != shown {
					t.Errorf("%s for %s: %s shown: %t in %d %s", target, user, text, !shown, a.Status, a.Body)
				}
			}
		}
	}
}
