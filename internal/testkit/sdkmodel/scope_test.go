package sdkmodel_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

func TestSDKs_FollowABatchInTheirNamespaceAndCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		outside := startApplication(t, c, sdkmodel.Options{SDK: sdkmodel.Go}, 0)
		java := startApplication(t, c, sdkmodel.Options{SDK: sdkmodel.Java, Namespace: "n", Cluster: "east"}, 1)
		java1 := startApplication(t, c, sdkmodel.Options{SDK: sdkmodel.Java1, Namespace: "n", Cluster: "east"}, 2)
		expect := func(err error, ofJava, ofJava1 string) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			for a, want := range map[*application]string{outside: "Go/", java: ofJava + "/x", java1: ofJava1 + "/x"} {
				a.mu.Lock()
				if got := strings.Join(a.list, "") + "/" + strings.Join(a.contents, ""); got != want {
					t.Errorf("%s has %q, want %q", a.name, got, want)
				}
				a.mu.Unlock()
			}
		}
		naming := java.naming.(*sdkmodel.Naming)
		var batch []sdkmodel.Instance
		for i, in := range []string{"east", "east", "west"} {
			batch = append(batch, sdkmodel.Instance{IP: "127.0.0.2", Port: 1 + i, Weight: 2.5, Cluster: in, Metadata: map[string]string{"sdk": "abc"[i : i+1]}})
		}
		expect(errors.Join(naming.RegisterBatch("orders", batch), java1.configs.Publish("g", "d", "x")), "ab", "ab")
		c.Members()[0].Stop()
		expect(nil, "ab", "ab")
		expect(errors.Join(naming.Unsubscribe("orders"), naming.Deregister("orders", batch[0])), "ab", "b")
		expect(naming.Subscribe("orders"), "b", "b")
	})
}
