package consensus

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// TestNoLeader_ReadsGoOnAndWritesAreRefusedInTime: without a majority requests failed with
// a 500, hung, or reads stopped too (hashicorp/consul #1456, PR #2175; alibaba/nacos
// #3665, #10514).
func TestNoLeader_ReadsGoOnAndWritesAreRefusedInTime(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		c.Leader().MustRegister("svc", "10.1.0.1", 80, cluster.Lasting)
		last := c.Followers()[0]
		c.Until("the instance on "+last.ID, func() bool { return last.Healthy("svc") == 1 })
		for _, m := range c.Members() {
			if m != last {
				c.Isolate(m, cluster.Fault{Drop: true})
			}
		}
		refused := func(what string, send func() (cluster.Answer, error)) {
			t.Helper()
			start := time.Now()
			a, err := send()
			if took := time.Since(start); err != nil || a.Status != http.StatusServiceUnavailable || a.Body == "" || took > 3*time.Second {
				t.Errorf("%s: %v %d %q after %s, want 503 with a reason soon", what, err, a.Status, a.Body, took)
			}
		}
		refused("registration", func() (cluster.Answer, error) { return last.Register("svc", "10.1.0.2", 80) })
		c.Until("beats refused", func() bool { // they are kept for a leader for three seconds
			a, err := last.Beat("svc", "10.1.0.1", 80)
			return err == nil && a.Status == http.StatusServiceUnavailable
		})
		refused("beat", func() (cluster.Answer, error) { return last.Beat("svc", "10.1.0.1", 80) })
		a, err := last.Do(http.MethodGet, "/instance/list", "serviceName=svc")
		lag, bad := strconv.Atoi(a.Header.Get("X-Rollcall-Lag-Ms"))
		if err != nil || a.Status != http.StatusOK || a.Header.Get("X-Rollcall-Leader") != "" || bad != nil || lag < 1000 {
			t.Errorf("a read without a leader: %v, %d, headers %v: it must say how old it is", err, a.Status, a.Header)
		}
		if n := last.Healthy("svc"); n != 1 {
			t.Errorf("%d healthy of 1 while there is no leader", n)
		}
		c.Heal()
		c.Until("writes again", func() bool {
			a, err := last.Register("svc", "10.1.0.3", 80, cluster.Lasting)
			return err == nil && a.Status == http.StatusOK
		})
	})
}

// TestElections_EveryWriteEndsInTime: two nodes each took the other for the leader and
// passed requests back and forth (alibaba/nacos #1503, #5113, #7104; hashicorp/nomad #6676).
func TestElections_EveryWriteEndsInTime(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		all := c.WriteThroughout(c.Members(), "svc", func() {
			for range 4 {
				leader := c.Agreed()
				<-time.After(300 * time.Millisecond)
				c.Isolate(leader, cluster.Fault{Reset: true})
				c.AwaitOther(leader)
				<-time.After(300 * time.Millisecond)
				c.Heal()
			}
		})
		c.CheckWrites(t, "svc", all)
	})
}

// TestForwardedWrite_EndsWhenTheLeaderGoesSilent: a write that was passed to a leader that
// then died hung for the client's whole timeout, or was made twice
// (etcd-io/etcd #5214, #3380, PR #3587).
func TestForwardedWrite_EndsWhenTheLeaderGoesSilent(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader := c.Leader()
		all := c.WriteThroughout(c.Others(leader), "svc", func() {
			for _, fault := range []cluster.Fault{{Drop: true}, {Reset: true}} {
				<-time.After(300 * time.Millisecond)
				c.Isolate(leader, fault)
				c.AwaitOther(leader)
				<-time.After(time.Second)
				c.Heal()
				leader = c.Agreed()
			}
		})
		c.CheckWrites(t, "svc", all)
	})
}

// TestReturningFollower_DeposesNobody: a follower that was cut off raised its term and
// forced elections when it came back (hashicorp/consul #1782; hashicorp/raft #411, #524,
// PR #530).
func TestReturningFollower_DeposesNobody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader := c.Leader()
		rest := c.Others(leader)
		away := rest[0]
		term := leader.Node.Raft().Status().Term
		all := c.WriteThroughout([]*cluster.Member{leader, rest[1]}, "svc", func() {
			c.Isolate(away, cluster.Fault{Drop: true})
			c.Until("nobody to follow for "+away.ID, func() bool { id, _, _ := away.Node.Raft().Leader(); return id == "" })
			<-time.After(4 * c.ElectionTimeout()) // it asks for votes meanwhile, more than once
			c.Heal()
			c.WaitReady()
			applied := away.Node.State().Applied()
			c.Until("the node that was away follows", func() bool { return away.Node.State().Applied() > applied+50 })
		})
		if now := c.Leader().Node.Raft().Status().Term; c.Leader() != leader || now != term {
			t.Errorf("%s leads in term %d, before it was %s in term %d", c.Leader().ID, now, leader.ID, term)
		}
		for _, s := range all {
			if s.Answer.Status != http.StatusOK || s.Took > 100*time.Millisecond {
				t.Errorf("write of port %d: %d %s after %s", s.Port, s.Answer.Status, s.Answer.Body, s.Took)
			}
		}
		c.CheckWrites(t, "svc", all)
	})
}

// TestNodeThatWasAway_DoesNotStayStale: after a power cut or a partition one node kept an
// old view for ever, without an error (alibaba/nacos #6018, #5189, #12151, #6728;
// nacos-group/r-nacos #139, #206).
func TestNodeThatWasAway_DoesNotStayStale(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		away := c.Followers()[0]
		rest := c.Others(away)
		change := func(round int) {
			for i := range 40 {
				rest[i%2].MustRegister(fmt.Sprintf("svc-%d", i%4), "10.1.0.1", 1000*round+i, cluster.Lasting)
			}
			for i := range 10 {
				rest[i%2].Must(t, http.MethodDelete, "/instance", fmt.Sprintf("serviceName=svc-%d&ip=10.1.0.1&port=%d", i%4, 1000*round+i))
			}
		}
		same := func(when string) {
			t.Helper()
			for i := range 4 {
				service := fmt.Sprintf("serviceName=svc-%d", i)
				c.Until("the same list of "+service+" "+when, func() bool {
					a, err := away.Do(http.MethodGet, "/instance/list", service)
					b, err2 := rest[0].Do(http.MethodGet, "/instance/list", service)
					return err == nil && err2 == nil && a.Status == http.StatusOK && a.Body == b.Body
				})
			}
		}
		change(1)
		away.Stop()
		change(2)
		c.Sync()
		away.Start()
		c.Until("the node ready", func() bool { return away.Node.Raft().Ready() == nil })
		a, err := away.Do(http.MethodGet, "/instance/list", "serviceName=svc-0")
		b, err2 := rest[0].Do(http.MethodGet, "/instance/list", "serviceName=svc-0")
		if err != nil || err2 != nil || a.Body != b.Body {
			t.Errorf("ready, but stale: %s, the others say %s: %v %v", a.Body, b.Body, err, err2)
		}
		same("after a restart")
		c.Isolate(away, cluster.Fault{Drop: true})
		change(3)
		c.Heal()
		same("after a partition")
	})
}
