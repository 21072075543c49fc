package grpcapi_test

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// gateway are more services than a connection can follow without subscription memory.
var gateway = func() (all []string) {
	for i := range 60 {
		all = append(all, fmt.Sprintf("s%02d", i))
	}
	return all
}()

// subscribeOnce reports the type of the response, and whether that has a list.
func subscribeOnce(c *grpcclient.Client, service string) (answer string, listed bool) {
	answer, got := c.Call("SubscribeServiceRequest", object{"serviceName": service, "subscribe": true})
	return answer, got["serviceInfo"] != nil
}

// goRound subscribes as the Go SDK does, with three attempts for each call, and returns the calls that failed.
func goRound(c *grpcclient.Client, services ...string) (failed []string) {
	for _, service := range services {
		for attempt := 1; ; attempt++ {
			if answer, _ := subscribeOnce(c, service); answer != "ErrorResponse" {
				break
			}
			if time.Sleep(100 * time.Millisecond); attempt == 3 {
				failed = append(failed, service)
				break
			}
		}
	}
	return failed
}

// resets takes all that was pushed, and returns the requests to move among it.
func resets(c *grpcclient.Client) (bodies []string) {
	for synctest.Wait(); len(c.Pushes) > 0; {
		if p := <-c.Pushes; p.Type == resetRequest {
			bodies = append(bodies, string(p.Body))
		}
	}
	return bodies
}

func startOversized(t *testing.T, services ...string) *world {
	w := startPushing(t, func(o *grpcapi.Options) { o.MaxListBytes = 1 << 10 })
	for _, service := range services {
		w.changed(key(service), padded("10.0.0.1", 1<<10))
	}
	return w
}

// From the third failure in a round on, the SDK would send nothing more, and so no registration.
func TestRefusals_AReconnectOfTheGoSDKMeetsOneFailure(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startOversized(t, "s00", "s20", "s21", "s59").dial()
		same(t, "the round after the reconnect", goRound(c, gateway...), "s00")
		backwards := slices.Clone(gateway)
		slices.Reverse(backwards)
		same(t, "the round that this failure starts", goRound(c, backwards...))
		if time.Sleep(time.Minute); len(resets(c)) > 0 {
			t.Error("the client was asked to repeat subscriptions that the node follows")
		}
	})
}

func TestRefusals_EachLookupOfAGoApplicationGetsItsError(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		refused := []string{"s00", "s20", "s21", "s59"}
		c := startOversized(t, refused...).dial()
		var failed []string
		for i, service := range gateway {
			if len(goRound(c, service)) > 0 {
				failed = append(failed, service)
				same(t, "the round after "+service, goRound(c, gateway[:i+1]...))
			}
		}
		same(t, "the failed lookups", failed, refused...)
	})
}

func TestRefusals_LookupsDuringASlowRoundStartNoFurtherOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startOversized(t, "large").dial()
		goRound(c, gateway...)
		same(t, "the first lookup", goRound(c, "large"), "large")
		for _, service := range gateway {
			time.Sleep(time.Second)
			same(t, "a lookup beside the round", goRound(c, "large", service))
		}
		same(t, "a lookup after the round", goRound(c, "large"), "large")
		time.Sleep(31 * time.Second)
		same(t, "a lookup after a round that never came", goRound(c, "large"), "large")
	})
}

func TestRefusals_AGoApplicationThatKeepsAskingStartsFewRounds(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startOversized(t, "a", "b", "c").dial()
		same(t, "the failures that only lookups follow", goRound(c, "a", "a", "b", "a", "b", "c", "c"), "a", "b")
		var failed []string
		for range 100 {
			time.Sleep(200 * time.Millisecond)
			failed = append(failed, goRound(c, "a", "b", "c")...)
		}
		same(t, "the failures in the next 20 s", failed, "c")
	})
}

func TestRefusals_LookupsThatGoOnKeepNoGoClientFromMoving(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startVirtual(t, func(o *grpcapi.Options) { o.Memory, o.MaxListBytes = memory, 1<<10 })
		w.changed(key("large"), padded("10.0.0.1", 1<<10))
		defer fill(memory.Subscriptions)()
		c := w.dial()
		goRound(c, gateway...)
		for range 150 { // no call fails, since the errors go to several callers
			time.Sleep(100 * time.Millisecond)
			subscribeOnce(c, "s59")
			subscribeOnce(c, "large")
		}
		if load := w.server.Load(); load.Short != 1 || len(resets(c)) > 0 {
			t.Errorf("%+v, or it was asked to repeat in vain", load)
		}
	})
}

func TestRefusals_WithoutSubscriptionMemoryGoGetsItsListsAndRepeatsWhenThereIsRoom(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		release, c := fill(memory.Subscriptions), w.dial()
		for _, service := range gateway {
			if answer, listed := subscribeOnce(c, service); !listed {
				t.Fatalf("%s: %s without a list", service, answer)
			}
		}
		time.Sleep(time.Minute)
		if ago := time.Since(memory.Subscriptions.Stats().LastRefused); len(resets(c)) > 0 || ago > 10*time.Second {
			t.Fatalf("the client was asked to repeat in vain, or the node last reported the shortage %s ago", ago)
		}
		release()
		time.Sleep(6 * time.Second)
		if asked := resets(c); len(asked) != 1 || contains(asked[0], "serverIp") {
			t.Fatalf("after there was room: %q", asked)
		}
		goRound(c, gateway...)
		time.Sleep(time.Minute)
		if n := w.server.Status().Subscriptions; len(resets(c)) > 0 || n != int64(len(gateway)) {
			t.Errorf("asked again, or only %d subscriptions", n)
		}
	})
}

func TestRefusals_JavaAndPythonGetATypedFailureAtOnce(t *testing.T) {
	for _, setup := range []string{grpcclient.JavaSetup, pythonSetup} {
		memnet.Test(t, func(t *testing.T) {
			memory := inflight.New(20<<20, 1<<20)
			w := startVirtual(t, allow(memory))
			w.changed(key("s00"), hosts(0, 200))
			defer fill(memory.Subscriptions)()
			defer fill(memory.Requests)()
			c := w.dialAs(setup)
			var refused []string
			for _, service := range gateway {
				began := time.Now()
				answer, listed := subscribeOnce(c, service)
				if took := time.Since(began); answer != "SubscribeServiceResponse" || took > 50*time.Millisecond {
					t.Fatalf("%s: %s after %s", service, answer, took)
				}
				if !listed {
					refused = append(refused, service)
				}
			}
			if !slices.Contains(refused, "s00") || !slices.Contains(refused, "s59") || slices.Contains(refused, "s01") {
				t.Errorf("refused: %v", refused)
			}
		})
	}
}

// withAccounts is a State that has accounts.
type withAccounts struct {
	grpcapi.State
	*permits
}

func (w withAccounts) Accounts() *account.Accounts { return w.permits.Accounts() }

func (w withAccounts) Service(key registry.ServiceKey) *registry.Service { return w.State.Service(key) }

// permits is an Access that lets all read "open", and the rest once there are accounts.
type permits struct {
	keys
	accounts atomic.Pointer[account.Accounts]
}

func (p *permits) Accounts() *account.Accounts { return p.accounts.Load() }

func (p *permits) Service(_ account.Proof, key registry.ServiceKey, _ bool) (account.Grant, error) {
	if key.Name() != "open" && p.Accounts() == nil {
		return nil, errors.New("authorization failed!")
	}
	return lasting{}, nil
}

func (p *permits) Namespace(proof account.Proof, _ string) (account.Grant, error) {
	return p.Service(proof, registry.ServiceKey{}, false)
}

func TestRefusals_GoRepeatsWhatWasDeniedAfterTheAccountsChange(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		access := new(permits)
		w := startVirtual(t, func(o *grpcapi.Options) { o.State, o.Access = withAccounts{o.State, access}, access })
		c, other, services := w.dial(), w.dial(), []string{"a", "open", "b", "c"}
		goRound(other, "open")
		same(t, "the first round", goRound(c, services...), "a")
		same(t, "the second round", goRound(c, services...))
		if time.Sleep(time.Minute); len(resets(c)) > 0 {
			t.Fatal("asked to repeat in vain")
		}
		access.accounts.Store(new(account.Accounts))
		time.Sleep(2 * time.Second)
		if denied, permitted := resets(c), resets(other); len(denied) != 1 || len(permitted) != 0 {
			t.Errorf("the denied client was asked %d times and the other %d times", len(denied), len(permitted))
		}
	})
}

// Go 2.3.6 sends a denied call once and starts no round, but each lookup repeats a refused subscription.
func TestRefusals_GoIsAskedToRepeatAlthoughADenialStartedNoRound(t *testing.T) {
	for name, lookups := range map[string]int{"one lookup": 1, "lookups for a minute": 120} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				access := new(permits)
				c := startVirtual(t, func(o *grpcapi.Options) { o.State, o.Access = withAccounts{o.State, access}, access }).dial()
				goRound(c, "open")
				for range lookups {
					if _, listed := subscribeOnce(c, "closed"); listed {
						t.Fatal("got a forbidden list")
					}
					time.Sleep(500 * time.Millisecond)
				}
				resets(c)
				access.accounts.Store(new(account.Accounts))
				time.Sleep(12 * time.Second)
				if asked := resets(c); len(asked) != 1 {
					t.Errorf("asked %d times, want once", len(asked))
				}
			})
		})
	}
}

// An error starts a round, which is harmless only if the SDK has nothing to repeat.
func TestRefusals_EachServiceListFailsForAGoClientWithNothingToRepeat(t *testing.T) {
	const calls, attempts = 4, 3
	call := func(kind string, body object) func(*grpcclient.Client) {
		return func(c *grpcclient.Client) { c.Call(kind, body) }
	}
	register := func(service string) func(*grpcclient.Client) {
		return call("InstanceRequest", object{"type": "registerInstance", "serviceName": service, "instance": object{"ip": "10.0.0.1", "port": 80}})
	}
	for name, c := range map[string]struct {
		before func(*grpcclient.Client)
		failed int
	}{
		"nothing":                {func(*grpcclient.Client) {}, calls},
		"a refused query":        {call("ServiceQueryRequest", object{"serviceName": "closed"}), calls},
		"a subscription":         {func(c *grpcclient.Client) { goRound(c, "open") }, 1},
		"a refused subscription": {func(c *grpcclient.Client) { goRound(c, "closed", "closed") }, 1},
		"a registration":         {register("open"), 1},
		"a refused registration": {register("closed"), 1},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				client := startVirtual(t, func(o *grpcapi.Options) { o.Access = new(permits) }).dial()
				c.before(client)
				errs := 0
				for range calls * attempts {
					answer, _ := client.Call("ServiceListRequest", object{"pageNo": 1, "pageSize": 10})
					if answer == "ErrorResponse" {
						errs++
					}
				}
				if errs != c.failed*attempts {
					t.Errorf("%d attempts got an error, want %d", errs, c.failed*attempts)
				}
			})
		})
	}
}

func TestRefusals_ANodeThatStopsServingCostsNoRegistration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var condition atomic.Uint32
		condition.Store(uint32(roster.Serving))
		w := startVirtual(t, func(o *grpcapi.Options) {
			o.Condition = func() roster.Condition { return roster.Condition(condition.Load()) }
		})
		java, golang := w.dialAs(grpcclient.JavaSetup), w.dial()
		java.Register("orders", "10.0.0.1")
		golang.Register("orders", "10.0.0.2")
		condition.Store(uint32(roster.LeftBehind))
		if _, got := java.Call("HealthCheckRequest", object{}); got["errorCode"] != 300.0 {
			t.Errorf("Java's health check: %v", got)
		}
		java.Close()
		if _, err := golang.Try("HealthCheckRequest", []byte("{}")); err == nil {
			t.Error("Go got a response, which it takes for good health")
		}
		time.Sleep(time.Second)
		same(t, "what is published", w.instances("orders"), "10.0.0.1", "10.0.0.2")
	})
}

func TestRoom_AClientIsSentAwayOnceAndOnlyIfItFits(t *testing.T) {
	for setup, after := range map[string]time.Duration{
		grpcclient.GoSetup: 2 * time.Second, grpcclient.JavaSetup: 2 * time.Second, pythonSetup: 20 * time.Second,
	} {
		memnet.Test(t, func(t *testing.T) {
			memory := inflight.New(20<<20, 1<<20)
			w := startVirtual(t, allow(memory))
			defer fill(memory.Subscriptions)()
			content, c := w.dialAs(setup), w.dialAs(setup)
			goRound(content, gateway[:10]...)
			c.Register("orders", "10.0.0.1")
			goRound(c, gateway...)
			if w.server.Load().Short != 0 {
				t.Errorf("%s: may move in the middle of its round", setup)
			}
			time.Sleep(after)
			send := func(room int64) int { return w.server.ShedTo(report.Shed{Room: room, Limit: 10}) }
			if load := w.server.Load(); load.Short != 1 || load.Room > 1<<10 || send(10<<10) != 0 || send(1<<20) != 1 || send(1<<20) != 0 {
				t.Fatalf("%s: %+v, or not just one client moved, to a node that fits", setup, load)
			}
			if asked := len(resets(c)); asked != 1 && !c.Gone() || len(resets(content)) > 0 || content.Gone() {
				t.Errorf("%s: the wrong client was moved", setup)
			}
			c.Close()
			back := w.dialAs(setup)
			goRound(back, gateway...)
			if time.Sleep(after); w.server.Load().Short != 0 || send(1<<20) != 0 {
				t.Errorf("%s: a client that came back was sent away again", setup)
			}
			same(t, "what is published", w.instances("orders"), "10.0.0.1")
		})
	}
}
