package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestFollow_MirrorsAnAddressInBrackets(t *testing.T) {
	bothEditions(t, func(t *testing.T, theirs, ours side, source string) {
		theirs.instance("POST", "web", "%5B::1%5D", lasting)
		sh := ours.shell(t)
		sh.Until("compare --all "+source+fast, clitest.Prints(" [::1]:8080 "))
		ours.instance("POST", "job", "%5B::1%5D", lasting)
		sh.Start("import --follow --linger 0s --settle 0s " + source + fast)
		ours.await("web", "[::1]*1<nacos")
		theirs.await("job", "[::1]*1<rollcall")
		sh.Must("compare --all " + source + fast)

		theirs.instance("DELETE", "web", "%5B::1%5D", "")
		ours.await("web", "")
	})
}

// The v1 list shows such a service as healthy, as Nacos 1 does; v3 shows the real health, as Nacos 2 does.
func TestCompare_AServiceThatIsDownIsEqualWhateverV1CompatSays(t *testing.T) {
	for _, compat := range []string{"1.4", "2"} {
		t.Run(compat, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours := startPair(t, func(o *server.Options) { o.V1Compat = compat })
				theirs.must("POST", "/ns/instance?serviceName=db&ip=127.0.0.1&port=1&ephemeral=false&healthy=false")
				sh := ours.shell(t)
				sh.Must("import " + sourceURL(theirs.base))
				for _, edition := range []interceptor{asNacos1, asNacos3} {
					sh.Must("compare --all " + sourceURL(theirs.front(edition)) + fast)
				}
				theirs.must("PUT", "/ns/service?serviceName=db&protectThreshold=0.5")
				sh.Fails("compare --all "+sourceURL(theirs.base)+fast, cli.ExitDiffers, "differ")
			})
		})
	}
}

// overlaid gives a node two habits of Nacos 2: an update of an address hides the values of whatever registers
// there, and a deregistration over HTTP leaves the instance of a gRPC client.
type overlaid struct {
	node     side // behind the front, without the habits
	mu       sync.Mutex
	overlays map[string]url.Values // by IP
}

const grpcClientIP = "grpc"

func startOverlaid(node side) (front side) {
	o := &overlaid{node: node, overlays: map[string]url.Values{}}
	proxy := memnet.NewServer(o)
	node.t.Cleanup(proxy.Close)
	front = node
	front.base = proxy.URL
	return front
}

func (o *overlaid) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = r.ParseForm() // the bridge and the test encode their forms
	switch instance := r.URL.Path == "/nacos/v1/ns/instance"; {
	case strings.HasSuffix(r.URL.Path, "/server/state"):
		fmt.Fprint(w, `{"version":"2.5.1"}`)
	case instance && r.Method == http.MethodPut:
		o.overlays[r.FormValue("ip")] = r.Form
	case instance && r.Method == http.MethodDelete && r.FormValue("ip") == grpcClientIP:
	default:
		o.forward(w, r)
	}
}

func (o *overlaid) forward(w http.ResponseWriter, r *http.Request) {
	req, _ := http.NewRequestWithContext(r.Context(), r.Method, o.node.base+r.URL.Path+"?"+r.Form.Encode(), nil)
	resp, err := o.node.client.Do(req)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	var page struct {
		Count int
		List  []map[string]any
	}
	if strings.HasSuffix(r.URL.Path, "/catalog/instances") && json.Unmarshal(body, &page) == nil {
		for _, host := range page.List {
			if form := o.overlays[host["ip"].(string)]; form != nil {
				var metadata map[string]any
				_ = json.Unmarshal([]byte(form.Get("metadata")), &metadata) // none leaves it empty
				maps.Copy(host["metadata"].(map[string]any), metadata)
				host["weight"], _ = strconv.ParseFloat(cmp.Or(form.Get("weight"), "1"), 64)
				host["enabled"] = form.Get("enabled") != "false"
			}
		}
		body, _ = json.Marshal(page)
	}
	w.WriteHeader(resp.StatusCode)
	_, _ = w.Write(body)
}

func TestFollow_ReadsBackWhatItWrites(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node, ours := startPair(t)
		theirs := startOverlaid(node)
		theirs.instance("PUT", "drained", "a", "&enabled=false&weight=5")
		ours.instance("POST", "drained", "a", "&weight=2"+lasting)
		theirs.instance("PUT", "back", grpcClientIP, "&metadata="+url.QueryEscape(`{"rollcall.mirror":"rollcall"}`))
		theirs.instance("POST", "back", grpcClientIP, lasting)
		theirs.instance("POST", "overridden", "b", lasting)
		sh := ours.shell(t)
		job := sh.Start("import --follow --linger 0s --settle 0s " + sourceURL(theirs.base) + fast)

		job.Await("correct mirror in nacos: public/DEFAULT_GROUP@@drained a:8080")
		shown := string(theirs.must("GET", "/ns/catalog/instances?serviceName=DEFAULT_GROUP@@drained&clusterName=DEFAULT&pageNo=1&pageSize=9"))
		if !strings.Contains(shown, `"enabled":true`) || !strings.Contains(shown, `"weight":2`) || !strings.Contains(shown, `"rollcall.mirror":"rollcall"`) {
			t.Errorf("Nacos shows %s", shown)
		}

		sh.Until("drain overridden b:8080 --yes", clitest.Succeeds)
		ours.await("back", grpcClientIP+"*1<nacos")
		job.Await("Cannot mirror public/DEFAULT_GROUP@@overridden b port 8080 in rollcall, retrying: it is disabled")
		r := job.Interrupt()
		if strings.Count(r.Stdout, "remove mirror") != 1 || strings.Count(r.Stderr, "counts as an original") != 1 {
			t.Errorf("%+v", r)
		}
	})
}
