package consensus

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// provider registers or deregisters 127.0.0.1:8080 in a service with one request.
type provider func(service string, register bool) error

var protocols = []string{"HTTP", "gRPC", "gRPC batch", "gRPC persistent"}

func providerAt(t *testing.T, m *cluster.Member, protocol string) provider {
	if protocol == "HTTP" {
		return func(service string, register bool) error {
			if register {
				return refusalIn(m.Register(service, "127.0.0.1", 8080, cluster.Lasting))
			}
			return refusalIn(m.Deregister(service, "127.0.0.1", 8080))
		}
	}
	client := grpcclient.Dial(t, m.Node.GRPC().Addr().String())
	return func(service string, register bool) error {
		kind, verb, batch := "InstanceRequest", "deregisterInstance", []grpcclient.Object{}
		if register {
			verb, batch = "registerInstance", []grpcclient.Object{{"ip": "127.0.0.1", "port": 8080}}
		}
		body := grpcclient.InstanceBody(service, verb, "127.0.0.1", 8080)
		switch protocol {
		case "gRPC batch":
			kind, body = "BatchInstanceRequest", grpcclient.Object{"serviceName": service, "type": "batchRegisterInstance", "instances": batch}
		case "gRPC persistent":
			kind, body["instance"] = "PersistentInstanceRequest", grpcclient.Object{"ip": "127.0.0.1", "port": 8080, "ephemeral": false}
		}
		text, _ := json.Marshal(body)
		answer, err := client.Try(kind, text)
		if err == nil && !strings.Contains(string(answer.Body), `"resultCode":200`) {
			err = fmt.Errorf("%s", answer.Body)
		}
		return err
	}
}

func refusalIn(a cluster.Answer, err error) error {
	if err == nil && a.Status != http.StatusOK {
		return fmt.Errorf("%d %s", a.Status, a.Body)
	}
	return err
}

func providedIn(service string) registry.InstanceKey {
	return registry.Address{Cluster: "DEFAULT", IP: "127.0.0.1", Port: 8080}.In(registry.NewServiceKey("", "", service))
}

func wantProvided(t *testing.T, c *cluster.Cluster, service string, want bool) {
	t.Helper()
	c.Sync()
	for _, m := range c.Running() {
		if hosts, err := m.List(service); err != nil || (len(hosts) == 1) != want {
			t.Errorf("%s lists %v in %s, %v; whether it should have the instance is %t", m.ID, hosts, service, err, want)
		}
	}
}

// inFlight starts a call and lets it get as far as the links allow.
func inFlight(call func() error) <-chan error {
	outcome := make(chan error, 1)
	go func() { outcome <- call() }()
	time.Sleep(30 * time.Millisecond)
	return outcome
}

// forwarding is a cluster in which a follower has a connection to the leader.
func forwarding(t *testing.T) (c *cluster.Cluster, leader, follower *cluster.Member) {
	c = cluster.Start(t, 3, nil)
	leader, follower = c.Leader(), c.Followers()[0]
	follower.MustRegister("warm", "127.0.0.1", 1, cluster.Lasting)
	return c, leader, follower
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRepeat_OverwritesNothingThatFollowedACommittedCopy(t *testing.T) {
	drain := command.OverrideSet{Override: registry.Override{Key: providedIn("orders"), Enabled: new(false)}}
	successor := command.Register{Service: drain.Override.Key.Service, Spec: registry.Spec{
		Address: drain.Override.Key.Address(), Ephemeral: true, Enabled: true, Healthy: true, Weight: 7,
	}}
	for _, row := range []struct {
		name, protocol string
		registers      bool
		next           command.Command
	}{
		{"deregistration", "HTTP", true, command.Deregister{Key: drain.Override.Key}},
		{"deregistration", "gRPC persistent", true, command.Deregister{Key: drain.Override.Key}},
		{"successor", "HTTP", false, successor},
		{"successor", "gRPC batch", true, successor},
		{"drain", "HTTP", false, drain},
		{"drain", "gRPC", false, drain},
	} {
		t.Run(row.name+" after "+row.protocol, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, leader, follower := forwarding(t)
				call := providerAt(t, follower, row.protocol)
				succeeds(t, call("orders", !row.registers))
				c.Link(leader, follower, cluster.Fault{Drop: true})
				outcome := inFlight(func() error { return call("orders", row.registers) })
				if got := leader.Node.State().Instance(drain.Override.Key) != nil; got != row.registers {
					t.Fatal("the first copy was not committed")
				}
				_, err := leader.Node.Raft().Propose(t.Context(), row.next)
				succeeds(t, err)
				shown := func(m *cluster.Member) string {
					return fmt.Sprint(m.Node.State().Instance(drain.Override.Key), m.Node.State().Inspector().Override(drain.Override.Key).Drained())
				}
				want := shown(leader)
				leader.Kill()
				succeeds(t, <-outcome)
				if got := shown(follower); got != want {
					t.Errorf("the state is %s, want %s", got, want)
				}
			})
		})
	}
}

func TestRepeat_OverwritesNothingThatOvertookALostCopy(t *testing.T) {
	key := providedIn("orders")
	post := func(query string) func(*cluster.Member) error {
		return func(m *cluster.Member) error {
			return refusalIn(m.Do("POST", "/instance", "serviceName=orders&ip=127.0.0.1&"+query))
		}
	}
	drain := func(m *cluster.Member) error {
		_, err := m.Node.Raft().Propose(context.Background(), command.OverrideSet{Override: registry.Override{Key: key, Enabled: new(false)}})
		return err
	}
	leave := func(m *cluster.Member) error { return refusalIn(m.Deregister("orders", "127.0.0.1", 8080)) }
	for name, row := range map[string]struct {
		lost, next       func(*cluster.Member) error
		weight           float64 // afterwards; 0 without an instance
		drained, unknown bool
	}{
		"a successor":                {leave, post("port=8080&weight=7"), 7, false, true},
		"an identical successor":     {leave, post("port=8080"), 1, false, true},
		"a drain":                    {leave, drain, 1, true, true},
		"another instance":           {leave, post("port=8081"), 0, false, false},
		"a registration's successor": {post("port=8080&weight=2"), post("port=8080&weight=7"), 7, false, true},
		"a registration's drain":     {post("port=8080&weight=2"), drain, 2, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			for at := range 2 { // either may lead next
				memnet.Test(t, func(t *testing.T) {
					c, leader, _ := forwarding(t)
					follower := c.Followers()[at]
					succeeds(t, post("port=8080")(follower))
					for _, m := range c.Followers() { // so that the commit before the repeat takes time
						c.Isolate(m, cluster.Fault{Delay: 15 * time.Millisecond})
					}
					c.Link(follower, leader, cluster.Fault{Drop: true})
					outcome := inFlight(func() error { return row.lost(follower) })
					_, term, _ := follower.Node.Raft().Leader()
					next := inFlight(func() error {
						for range 3000 { // until the election
							if id, now, _ := follower.Node.Raft().Leader(); id == "" || now != term {
								break
							}
							time.Sleep(time.Millisecond)
						}
						return row.next(follower)
					})
					leader.Kill()
					// Let the follower see the closed port. Otherwise it waits for the election timeout, where Raft's
					// own timers can split the vote, and two such splits outlast the write's timeout.
					c.Link(follower, leader, cluster.Fault{})
					succeeds(t, <-next)
					if err := <-outcome; (err != nil) != row.unknown || err != nil && !strings.Contains(err.Error(), "outcome unknown") {
						t.Errorf("the response is %v", err)
					}
					state, weight := follower.Node.State(), 0.0
					if in := state.Instance(key); in != nil {
						weight = in.Weight
					}
					if drained := state.Inspector().Override(key).Drained(); weight != row.weight || drained != row.drained {
						t.Errorf("weight %v, drained: %t", weight, drained)
					}
				})
			}
		})
	}
}

func TestRepeat_PassesASilentLeaderWhoseCopyArrivesLate(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, leader, follower := forwarding(t)
		call := providerAt(t, follower, "HTTP")
		c.Isolate(leader, cluster.Fault{Drop: true})
		succeeds(t, call("orders", true))
		if follower.Healthy("orders") != 1 {
			t.Error("acknowledged, but not listed")
		}
		succeeds(t, call("orders", false))
		c.Heal()
		c.WaitReady()
		wantProvided(t, c, "orders", false)
	})
}

func TestRepeat_LeavesOtherOutcomesUnknown(t *testing.T) {
	kill := func(_ *cluster.Cluster, leader, _ *cluster.Member) { leader.Kill() }
	for name, row := range map[string]struct {
		path  string
		fault func(c *cluster.Cluster, leader, follower *cluster.Member)
	}{
		"another write": {"/service", kill},
		"no majority": {"/instance", func(c *cluster.Cluster, _, follower *cluster.Member) {
			c.Isolate(follower, cluster.Fault{Reset: true})
		}},
		"the leader stays": {"/instance", func(c *cluster.Cluster, leader, follower *cluster.Member) {
			c.Link(follower, leader, cluster.Fault{Reset: true})
			time.Sleep(time.Millisecond)
			c.Heal()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, leader, follower := forwarding(t)
				c.Link(follower, leader, cluster.Fault{Drop: true})
				outcome := inFlight(func() error {
					return refusalIn(follower.Do("POST", row.path, "serviceName=orders&ip=127.0.0.1&port=8080"))
				})
				row.fault(c, leader, follower)
				if err := <-outcome; err == nil || !strings.Contains(err.Error(), "outcome unknown") {
					t.Errorf("the response is %v", err)
				}
			})
		})
	}
}

func TestRepeat_KillsOfTheLeaderFailNoRegistrationOrDeregistration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, _, _ := forwarding(t)
		kills := 3
		if cluster.LongForm() {
			kills = 20
		}
		for round := range kills {
			for _, m := range c.Members() { // so that the kill meets writes at every stage
				c.Isolate(m, cluster.Fault{Delay: time.Millisecond, Jitter: time.Millisecond})
			}
			leader := c.Leader()
			killUnderWriters(t, c, round)
			leader.Start()
			c.WaitReady()
		}
	})
}

// killUnderWriters has 16 writers on the followers, of which two share each connection.
func killUnderWriters(t *testing.T, c *cluster.Cluster, round int) {
	var (
		writers    sync.WaitGroup
		killed     atomic.Bool
		registered [16]bool
		call       provider
	)
	leader, followers := c.Leader(), c.Followers()
	service := func(i int) string { return fmt.Sprintf("s-%d-%d", round, i) }
	for i := range registered {
		if i%2 == 0 {
			call = providerAt(t, followers[i/8], protocols[i/2%4])
		}
		own := call
		writers.Go(func() {
			for !killed.Load() { // so the call that meets the kill is the last
				began := time.Now()
				registered[i] = !registered[i]
				if err := own(service(i), registered[i]); err != nil || time.Since(began) > 500*time.Millisecond {
					t.Errorf("%s in round %d: %v after %v", protocols[i/2%4], round, err, time.Since(began))
					return
				}
				time.Sleep(time.Millisecond)
			}
		})
	}
	time.Sleep(time.Duration(50+3*round) * time.Millisecond)
	leader.Kill()
	killed.Store(true)
	writers.Wait()
	for i, want := range registered {
		wantProvided(t, c, service(i), want)
	}
}
