package grpc

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func crowdIP(i int) string { return fmt.Sprintf("10.1.%d.%d", i/250, i%250+1) }

// joinCrowd connects the application app-I from crowdIP(i), which subscribes to the services s0, s1 and so on.
func joinCrowd(tb testing.TB, m *cluster.Member, i, services int) *grpcclient.Client {
	client := grpcclient.Open(tb, m.Node.GRPC().Addr().String(), nil)
	client.ClientIP = crowdIP(i)
	client.SetUp(strings.Replace(grpcclient.JavaSetup, "orders", fmt.Sprint("app-", i), 1))
	for s := range services {
		client.Subscribe(fmt.Sprint("s", s), "")
	}
	return client
}

func subscribersOf(tb testing.TB, m *cluster.Member, filter string) (found apiv1.Subscribers) {
	tb.Helper()
	answer, err := m.Call(http.MethodGet, "/api/v1/subscribers?"+filter, "")
	if err != nil || answer.Status != http.StatusOK || json.Unmarshal([]byte(answer.Body), &found) != nil {
		tb.Fatalf("%s: %d %s %v", filter, answer.Status, answer.Body, err)
	}
	return found
}

// One member has 20,400 subscriptions, which is more than it lists.
func TestSubscribers_EachMemberFiltersBeforeItCaps(t *testing.T) {
	const clients, services = 102, 200
	memnet.Test(t, func(t *testing.T) {
		c := newest(t, 2, cluster.Idle)
		crowded, other := c.Followers()[0], c.Leader()
		var last *grpcclient.Client
		for i := range clients {
			last = joinCrowd(t, crowded, i, services)
		}
		time.Sleep(5 * time.Second)
		last.Deaf(true)
		other.MustRegister("s7", "10.0.0.1", 80, lastingMetadata)
		time.Sleep(5 * time.Second)

		if all := subscribersOf(t, crowded, ""); len(all.Incomplete) == 0 {
			t.Fatalf("all %d subscriptions are listed, so the test no longer reaches the cap", all.Total)
		}
		for filter, want := range map[string]int{
			"ip=" + crowdIP(0): services, "ip=" + crowdIP(clients-1): services, "app=app-50": services, "app=nobody": 0,
			"state=behind": 1, "state=behind&app=app-0": 0, "state=current&ip=" + crowdIP(clients-1): services - 1, "group=other": 0,
		} {
			for _, m := range c.Members() {
				if found := subscribersOf(t, m, filter); found.Total != want || len(found.Incomplete) > 0 {
					t.Errorf("%s at %s: %d rows and the doubts %q, want %d and none", filter, m.ID, found.Total, found.Incomplete, want)
				}
			}
		}
	})
}

// Whether a consumer is behind can depend on reports that the filter does not select.
func TestSubscribers_AFilterDoesNotReviveAReplacedConsumer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		first, second := s.Followers()[0], s.Followers()[1]
		silent := s.subscriber(first)
		silent.Deaf(true)
		for !silent.Gone() {
			time.Sleep(time.Second)
		}
		s.toggle()
		behind := subscribersOf(t, s.via, "state=behind")
		if behind.Total != 1 || !behind.Items[0].Gone {
			t.Fatalf("before it connects again: %+v", behind)
		}
		s.subscriber(second)
		for filter, want := range map[string]int{"": 1, "state=current": 1, "state=behind": 0, "ip=" + behind.Items[0].Address: 0} {
			if found := subscribersOf(t, s.via, filter); found.Total != want {
				t.Errorf("%q: %+v, want %d rows", filter, found.Items, want)
			}
		}
	})
}

// BenchmarkSubscribers asks one node that has 3,000 clients with ten subscriptions each. The clients share its process.
func BenchmarkSubscribers(b *testing.B) {
	const clients, services = 3000, 10
	m := cluster.StartCalm(b, 1, nil).Leader()
	for i := range clients {
		joinCrowd(b, m, i, services)
	}
	for _, filter := range []string{"ip=" + crowdIP(clients/2), "app=app-2999", "state=behind"} {
		b.Run(filter, func(b *testing.B) {
			b.ReportAllocs()
			rows := 0
			for b.Loop() {
				rows += subscribersOf(b, m, filter).Total
			}
			b.ReportMetric(float64(rows)/float64(b.N), "rows/op")
		})
	}
}
