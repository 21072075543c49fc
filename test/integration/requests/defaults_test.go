package requests

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const (
	v1Instance = "/nacos/v1/ns/instance"
	ofOrders   = "?serviceName=orders&ip=127.0.0.9&port=80"
)

// withDefaults runs a test against one node without settings.
func withDefaults(t *testing.T, test func(*testing.T, *cluster.Member)) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, nil)
		m := c.Leader()
		c.Until("the feature level", func() bool { return m.Node.State().FeatureLevel() == fsm.Level })
		test(t, m)
	})
}

func wantStatus(t *testing.T, m *cluster.Member, want int, method, target string, headers ...string) {
	t.Helper()
	a, err := m.Call(method, target, "", headers...)
	if err != nil || a.Status != want {
		t.Errorf("%s %s %v: %d %s, %v; want %d", method, target, headers, a.Status, a.Body, err, want)
	}
}

// wantListed checks that the v1 list has all of some texts, or no instance if none is given.
func wantListed(t *testing.T, m *cluster.Member, query string, texts ...string) {
	t.Helper()
	if len(texts) == 0 {
		texts = []string{`"hosts":[]`}
	}
	list := m.Must(t, http.MethodGet, v1Instance+"/list", "serviceName=orders"+query)
	for _, text := range texts {
		if !strings.Contains(list, text) {
			t.Errorf("the list lacks %s: %s", text, list)
		}
	}
}

func TestPut_AnUpdateOfAnAbsentInstanceIs404(t *testing.T) {
	withDefaults(t, func(t *testing.T, m *cluster.Member) {
		wantStatus(t, m, http.StatusNotFound, http.MethodPut, v1Instance+ofOrders+"&enabled=false")
		m.MustRegister("orders", "127.0.0.9", 80, "ephemeral=false")
		m.MustRegister("orders", "127.0.0.8", 80, "ephemeral=false", "enabled=false")
		wantStatus(t, m, http.StatusOK, http.MethodDelete, v1Instance+ofOrders)
		for _, path := range []string{v1Instance, "/nacos/v2/ns/instance", "/nacos/v3/admin/ns/instance"} {
			for _, agent := range []string{"curl/8.0", "Nacos-Java-Client:v1.4.7", "Nacos-Python-Client:v0.1.16"} {
				wantStatus(t, m, http.StatusNotFound, http.MethodPut, path+ofOrders+"&weight=2&ephemeral=false", "User-Agent: "+agent)
			}
		}
		wantListed(t, m, "")
	})
}

func TestPut_WithoutAFieldRegistersOnlyWhatIsAbsent(t *testing.T) {
	withDefaults(t, func(t *testing.T, m *cluster.Member) {
		wantStatus(t, m, http.StatusOK, http.MethodPut, v1Instance+ofOrders)
		wantListed(t, m, "", `"weight":1.0`)
		m.MustRegister("orders", "127.0.0.9", 80, "weight=3", "metadata=zone=a")
		for range 6 { // as a script without heartbeats does
			time.Sleep(10 * time.Second)
			wantStatus(t, m, http.StatusOK, http.MethodPut, v1Instance+ofOrders)
		}
		wantListed(t, m, "&healthyOnly=true", `"weight":3.0`, `"zone":"a"`)
	})
}

func TestPut_AMistypedUpdateRegistersNothing(t *testing.T) {
	withDefaults(t, func(t *testing.T, m *cluster.Member) {
		for _, slip := range []string{"&wieght=0", "&Enabled=false", "&enabled="} {
			wantStatus(t, m, http.StatusNotFound, http.MethodPut, v1Instance+ofOrders+slip)
		}
		for kind, body := range map[string]string{"Application/JSON": `{"enabled":false}`, "text/plain": "enabled=false"} {
			a, err := m.Call(http.MethodPut, v1Instance+ofOrders, body, "Content-Type: "+kind)
			if err != nil || a.Status != http.StatusNotFound {
				t.Errorf("a body of %s: %d %s, %v", kind, a.Status, a.Body, err)
			}
		}
		m.MustRegister("orders", "127.0.0.9", 80, "clusterName=east")
		wantStatus(t, m, http.StatusNotFound, http.MethodPut, v1Instance+ofOrders)
		wantStatus(t, m, http.StatusOK, http.MethodPatch, v1Instance+ofOrders+"&clusterName=east&enable=false")
		wantStatus(t, m, http.StatusOK, http.MethodPut, v1Instance+ofOrders+"&clusterName=east&weight=2", "User-Agent: Nacos-Java-Client")
		wantListed(t, m, "")
	})
}

func TestPut_IsTheRegistrationOfTheOldestSDKs(t *testing.T) {
	for _, version := range []string{"Nacos-Client-0.1", "Nacos-Java-Client:v0.2.1"} {
		withDefaults(t, func(t *testing.T, m *cluster.Member) {
			headers := []string{"User-Agent: Java/1.8.0", "Client-Version: " + version}
			wantStatus(t, m, http.StatusOK, http.MethodPut, v1Instance+ofOrders+"&weight=3&healthy=true&metadata=zone=a", headers...)
			wantStatus(t, m, http.StatusOK, http.MethodPut, v1Instance+ofOrders+"&weight=2&healthy=true&metadata=line=b", headers...)
			for range 6 {
				time.Sleep(10 * time.Second)
				wantStatus(t, m, http.StatusOK, http.MethodGet, `/nacos/v1/ns/api/clientBeat?dom=orders&beat={"ip":"127.0.0.9","port":80}`, headers...)
			}
			wantListed(t, m, "&healthyOnly=true", `"weight":2.0`, `"metadata":{"line":"b"}`)
		})
	}
}

func TestDefaults_ADeadInstanceIsNotHealthyWhateverItsServiceHasSet(t *testing.T) {
	withDefaults(t, func(t *testing.T, m *cluster.Member) {
		m.MustRegister("orders", "127.0.0.9", 80, "ephemeral=false")
		time.Sleep(20 * time.Second)
		wantListed(t, m, "&healthyOnly=true")
		m.Must(t, http.MethodPut, "/service", "serviceName=orders&protectThreshold=0&metadata=owner=team-a")
		wantListed(t, m, "&healthyOnly=true")
		wantListed(t, m, "", `"healthy":false`)
	})
}

func TestDefaults_ALongHeartbeatTimeoutPostponesTheEviction(t *testing.T) {
	withDefaults(t, func(t *testing.T, m *cluster.Member) {
		m.MustRegister("orders", "127.0.0.9", 80, "metadata=preserved.heart.beat.timeout=120000")
		time.Sleep(118 * time.Second)
		wantListed(t, m, "", `"healthy":true`)
		time.Sleep(15 * time.Second)
		wantListed(t, m, "", `"healthy":false`)
		time.Sleep(5 * time.Second)
		wantListed(t, m, "")
	})
}
