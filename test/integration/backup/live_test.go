package backup_test

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func connect(t *testing.T, m *cluster.Member) *grpcclient.Client {
	return grpcclient.Dial(t, m.Node.GRPC().Addr().String())
}

// listsUntil returns the lists that a consumer is pushed, by service, until each service's has a marker.
func listsUntil(consumer *grpcclient.Client, marker string, services ...string) map[string][][]string {
	lists := make(map[string][][]string)
	for len(services) > 0 {
		info := consumer.Push("NotifySubscriberRequest")["serviceInfo"].(map[string]any)
		name, ips := info["name"].(string), grpcclient.IPs(info)
		if lists[name] = append(lists[name], ips); slices.Contains(ips, marker) {
			services = slices.DeleteFunc(services, func(s string) bool { return s == name })
		}
	}
	return lists
}

// Since the backup the providers of one service have moved, and another service and its Dubbo mapping are new.
func TestRestore_TakesNoLiveProviderFromAConsumer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := &rig{t: t, Cluster: cluster.Start(t, 3, nil)}
		nodes := r.Members()
		setting, mapping := grpcclient.Config{Group: "shop", DataID: "db"}, grpcclient.Config{Group: "mapping", DataID: "shop.Greeter"}
		old, moved, twin, added, consumer := connect(t, nodes[0]), connect(t, nodes[0]), connect(t, nodes[1]), connect(t, nodes[2]), connect(t, nodes[1])
		old.Register("orders", "127.0.1.1")
		r.add("orders", "127.0.1.2")
		old.PublishConfig(setting, "good", nil)
		file := r.save(nodes[0])

		old.Deregister("orders", "127.0.1.1")
		nodes[0].Must(t, "DELETE", "/instance", "serviceName=orders&ip=127.0.1.2&port=80")
		moved.Register("orders", "127.0.2.1")
		twin.Register("orders", "127.0.2.1") // the claim of moved now waits
		r.add("orders", "127.0.2.2")
		added.Register("newsvc", "127.0.2.3")
		added.PublishConfig(mapping, "greeter", nil)
		added.PublishConfig(setting, "mistake", nil)
		r.Sync()
		consumer.Subscribe("orders", "")
		consumer.Subscribe("newsvc", "")

		r.expect(200, nodes[2], "POST", "/backup/restore", file)
		const marker = "127.0.9.9"
		r.add("orders", marker)
		r.add("newsvc", marker)
		live := map[string][]string{"orders": {"127.0.2.1", "127.0.2.2"}, "newsvc": {"127.0.2.3"}}
		for service, lists := range listsUntil(consumer, marker, "orders", "newsvc") {
			for _, ips := range lists {
				if ips = slices.DeleteFunc(ips, func(ip string) bool { return ip == marker }); !slices.Equal(ips, live[service]) {
					t.Errorf("the consumer was pushed %v for %s, whose providers are %v", ips, service, live[service])
				}
			}
		}
		if got := consumer.QueryConfig(setting); got != "good" {
			t.Errorf("the configuration is %q", got)
		}
		if got := consumer.QueryConfig(mapping); got != "greeter" {
			t.Errorf("the mapping is %q", got)
		}
		for _, provider := range []*grpcclient.Client{old, moved, twin, added} {
			if provider.Gone() {
				t.Fatal("a provider was sent away")
			}
		}

		// The kept claims still follow their connections, and a restart loads the merged state.
		added.Close()
		consumer.Told("newsvc", marker)
		twin.Close()
		moved.Deregister("orders", "127.0.2.1")
		consumer.Told("orders", "127.0.2.2", marker)
		nodes[0].Stop()
		nodes[0].Start()
		r.WaitReady()
		// The challenge of the twin's claim is in backups until the leader's next scan.
		r.Until("the challenges decided", func() bool { return len(nodes[1].Node.State().Challenges()) == 0 })
		r.holds(r.save(nodes[1]))
	})
}
