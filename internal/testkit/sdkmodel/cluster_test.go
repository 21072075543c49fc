package sdkmodel_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// application has both clients of an SDK, and keeps its last list and every content.
type application struct {
	t        *testing.T
	name     string
	instance sdkmodel.Instance
	naming   sdkmodel.Discovery
	configs  sdkmodel.Configuration

	mu       sync.Mutex
	list     []string
	contents []string
}

func (a *application) Failed(sdkmodel.Step, error) {}

func (a *application) Listed(service string, body []byte) {
	var list struct {
		Hosts       []sdkmodel.Instance
		ServiceInfo struct{ Hosts []sdkmodel.Instance }
	}
	if err := json.Unmarshal(body, &list); err != nil || service != "orders" {
		a.t.Errorf("%s got a list of %q: %v", a.name, service, err)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.list = nil
	for _, h := range append(list.Hosts, list.ServiceInfo.Hosts...) {
		a.list = append(a.list, h.Metadata["sdk"])
	}
	slices.Sort(a.list)
}

func (a *application) changed(content string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.contents = append(a.contents, content)
}

func startApplication(t *testing.T, c *cluster.Cluster, o sdkmodel.Options, number int) *application {
	sdk := o.SDK
	a := &application{t: t, name: sdk.Name, instance: sdkmodel.Instance{IP: "127.0.0.1", Port: 80 + number, Metadata: map[string]string{"sdk": sdk.Name}}}
	o.Observer = a
	for _, m := range c.Members() {
		if sdk.HTTP() {
			o.Nodes = append(o.Nodes, m.Node.HTTPAddr())
		} else {
			o.Nodes = append(o.Nodes, m.Node.GRPC().Addr().String())
		}
	}
	a.naming, a.configs = sdkmodel.StartDiscovery(o), sdkmodel.StartConfiguration(o)
	t.Cleanup(a.naming.Close)
	t.Cleanup(a.configs.Close)
	a.configs.Listen("g", "d", a.changed)
	if err := errors.Join(a.naming.Register("orders", a.instance), a.naming.Subscribe("orders")); err != nil {
		t.Fatalf("%s: %v", a.name, err)
	}
	return a
}

func TestSDKs_WorkWithACluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		var all []*application
		for i, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python, sdkmodel.Java1} {
			all = append(all, startApplication(t, c, sdkmodel.Options{SDK: sdk}, i))
		}
		var contents []string
		expectAfter := func(d time.Duration, list string) {
			t.Helper()
			time.Sleep(d)
			for _, a := range all {
				a.mu.Lock()
				want := list
				if list == "" && (a.name == "Go" || a.name == "Python") {
					want = "Java1" // the last to deregister
				}
				if strings.Join(a.list, " ") != want || !slices.Equal(a.contents, contents) {
					t.Errorf("%s has %q and %q, want %q and %q", a.name, a.list, a.contents, want, contents)
				}
				a.mu.Unlock()
			}
		}
		const everybody = "Go Java Java1 Python"
		expectAfter(6*time.Second, everybody)
		for _, a := range all {
			content := fmt.Sprintf("by: \"%s\"\n\x7f& ü", a.name)
			if err := a.configs.Publish("g", "d", content); err != nil {
				t.Fatalf("%s: %v", a.name, err)
			}
			contents = append(contents, content)
			expectAfter(time.Second, everybody)
			if got, err := a.configs.Read("g", "d"); got != content || err != nil {
				t.Errorf("%s read %q, %v", a.name, got, err)
			}
			if got, err := a.configs.Read("g", "absent"); got != "" || err != nil {
				t.Errorf("%s read %q, %v", a.name, got, err)
			}
		}

		c.Members()[0].Stop() // that of every gRPC naming client
		expectAfter(time.Minute, everybody)
		c.Leader().Must(t, "DELETE", "/nacos/v1/cs/configs", "group=g&dataId=d")
		contents = append(contents, "")
		expectAfter(15*time.Second, everybody)

		for _, a := range all {
			if err := a.naming.Deregister("orders", a.instance); err != nil {
				t.Errorf("%s: %v", a.name, err)
			}
			time.Sleep(time.Second)
		}
		expectAfter(time.Second, "")
		expectAfter(time.Minute, "")
	})
}
