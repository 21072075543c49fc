package push

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestCluster_EveryChangeThroughAnyNodeIsPushedByTheNodeThatWasAsked(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		followers := c.Followers()
		asked, other := followers[0], followers[1]
		u := newSubscriber(t)
		if l := u.subscribe(asked, "serviceName=svc"); l.CacheMillis != 10000 || len(l.Hosts) != 0 {
			t.Fatalf("%+v", l)
		}
		stamp := int64(0)
		var took []time.Duration
		expect := func(hosts int) {
			t.Helper()
			began := time.Now()
			p, ok := u.next(wait.Patience)
			if !ok || len(p.list.Hosts) != hosts || p.LastRefTime <= stamp {
				t.Fatalf("%t %+v after stamp %d, want %d hosts", ok, p.list, stamp, hosts)
			}
			took = append(took, time.Since(began))
			stamp = p.LastRefTime
		}
		for i := range 5 {
			other.MustRegister("svc", "10.0.0.1", 1000+i, cluster.Lasting)
			expect(i + 1)
		}
		asked.Stop()
		other.MustRegister("svc", "10.0.0.1", 2000, cluster.Lasting)
		l := u.subscribe(other, "serviceName=svc") // as a client does on its next poll
		if len(l.Hosts) != 6 || l.LastRefTime <= stamp {
			t.Fatalf("%+v after stamp %d", l, stamp)
		}
		stamp = l.LastRefTime
		for i := range 6 {
			port := 1000 + i
			if i == 5 {
				port = 2000
			}
			c.Until("a deregistration", func() bool {
				a, err := other.Deregister("svc", "10.0.0.1", port)
				return err == nil && a.Status == http.StatusOK
			})
			expect(5 - i)
		}
		if slices.Max(took) > time.Second {
			t.Errorf("pushes came %v after the answer", took)
		}
	})
}

func TestCluster_SubscribersAndPushStateAreThoseOfAllNodes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		var clients []*subscriber
		for _, m := range c.Members() {
			u := newSubscriber(t)
			u.subscribe(m, "serviceName=svc")
			clients = append(clients, u)
		}
		clients[0].subscribe(c.Members()[1], "serviceName=svc") // of two nodes, and still one row
		for _, m := range c.Members() {
			a, err := m.Do(http.MethodGet, "/service/subscribers", "serviceName=svc&pageNo=1&pageSize=10")
			if err != nil || !strings.Contains(a.Body, `"count":3`) || strings.Count(a.Body, javaAgent) != 3 {
				t.Errorf("%s: %+v %v", m.ID, a, err)
			}
			a, err = m.Do(http.MethodGet, "/service/subscribers", "serviceName=svc&aggregation=false")
			if err != nil || strings.Contains(a.Body, `"count":3`) {
				t.Errorf("%s alone: %+v %v", m.ID, a, err)
			}
		}
		c.Leader().MustRegister("svc", "10.0.0.1", 1000, cluster.Lasting)
		for _, u := range append(clients, clients[0]) { // it asked two nodes
			if _, ok := u.next(wait.Patience); !ok {
				t.Error("no push")
			}
		}
		c.Until("four pushes, all acknowledged", func() bool {
			a, err := c.Members()[2].Do(http.MethodGet, "/operator/push/state", "detail=true")
			return err == nil && a.Body == `{"succeed":4,"total":4,"data":[],"ratio":1.0,"reset":false}`
		})
		a, err := c.Members()[0].Do(http.MethodGet, "/operator/push/state", "reset=true")
		b, err2 := c.Members()[1].Do(http.MethodGet, "/operator/push/state", "")
		if err != nil || err2 != nil || !strings.Contains(a.Body, `"total":4`) || b.Body != `{"succeed":0,"total":0,"ratio":0.0,"reset":false}` {
			t.Errorf("%+v, then %+v", a, b)
		}
	})
}
