package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// step is a request. The target has its query, in which NAME stands for a name of the request's own.
type step struct{ method, target, body string }

func (s step) send(n *nodes.Node, name string) (nodes.Answer, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	target := strings.ReplaceAll(s.target, "NAME", name)
	if route, native := strings.CutPrefix(target, "/api/v1"); native {
		return n.Native(ctx, s.method, route, s.body)
	}
	return n.SendRaw(ctx, s.method, "http://"+n.HTTP+target, "")
}

// staleCase is a request whose response depends on a write that the node has missed.
type staleCase struct {
	name    string
	earlier []step // before the leader is paused
	missed  step   // while it is paused
	request step   // waits for it
	// check is a read after a successful request. wrong is a text that neither response may have.
	check step
	wrong string
}

func staleCases() []staleCase {
	const (
		v1, v3  = "/nacos/v1/ns/instance", "/nacos/v3/client/ns/instance"
		inQuota = v1 + "?namespaceId=NAME&serviceName=svc&ip=127.9.0.1&port="
		quota   = "/api/v1/quota?namespace=NAME"
		cluster = "/api/v1/service/cluster?service=NAME"
	)
	address := "?serviceName=NAME&ip=127.9.0.1&port=80&metadata=" + url.QueryEscape(nodes.Instance{}.Lasting().Registration().Get("metadata"))
	list := step{"GET", v1 + "/list?serviceName=NAME&consistency=linearizable", ""}
	return []staleCase{{
		name: "v1 heartbeat", wrong: "20404",
		missed: step{"POST", v1 + address, ""}, request: step{"PUT", v1 + "/beat" + address, ""},
	}, {
		name: "v3 heartbeat after a deregistration", wrong: "21003",
		earlier: []step{{"POST", v3 + address, ""}, {"DELETE", v3 + address, ""}},
		missed:  step{"POST", v3 + address, ""}, request: step{"POST", v3 + address + "&heartBeat=true", ""},
	}, {
		name: "v3 heartbeat without the cluster", wrong: "21003",
		missed: step{"POST", v3 + address + "&clusterName=c1", ""}, request: step{"POST", v3 + address + "&heartBeat=true", ""},
	}, {
		name: "v3 deregistration without the cluster", check: list, wrong: "127.9.0.1",
		missed: step{"POST", v3 + address + "&clusterName=c1", ""}, request: step{"DELETE", v3 + address, ""},
	}, {
		name: "deregistration without brackets", check: list, wrong: "::1",
		missed:  step{"POST", v1 + "?serviceName=NAME&port=80&ip=%5B::1%5D", ""},
		request: step{"DELETE", v1 + "?serviceName=NAME&port=80&ip=::1", ""},
	}, {
		name: "registration after a quota was raised", wrong: "quota exceeded",
		earlier: []step{{"PUT", quota, `{"instances":1}`}, {"POST", inQuota + "80", ""}},
		missed:  step{"PUT", quota, `{"instances":2}`}, request: step{"POST", inQuota + "81", ""},
	}, {
		name: "checker that keeps its headers", wrong: "outdated",
		earlier: []step{{"PUT", "/api/v1/service?service=NAME", "{}"}, {"PUT", cluster, `{"checker":{"type":"HTTP","headers":"a:outdated"}}`}},
		missed:  step{"PUT", cluster, `{"checker":{"type":"HTTP","headers":"a:current"}}`},
		request: step{"PUT", cluster, `{"checker":{"type":"HTTP","path":"/health"}}`},
		check:   step{"GET", "/nacos/v1/ns/service?serviceName=NAME&consistency=linearizable", ""},
	}}
}

// run sends the request to the old leader. A 503 or 504 is a correct response: the client tries another node.
func (s staleCase) run(old, other *nodes.Node, name string) (succeeded bool, err error) {
	a, err := s.request.send(old, name)
	if err == nil && a.Status == http.StatusOK && s.check.method != "" {
		a, err = s.check.send(other, name)
	}
	retryable := a.Status == http.StatusServiceUnavailable || a.Status == http.StatusGatewayTimeout
	if err == nil && (strings.Contains(a.Body, s.wrong) || a.Status != http.StatusOK && !retryable) {
		err = fmt.Errorf("%d %.300s", a.Status, a.Body)
	}
	return a.Status == http.StatusOK, err
}

// A leader that was paused lacks what its successor wrote, and requests wait for it when it goes on. A
// response from its old state would do harm: after "unknown instance", for example, a client registers
// again and so undoes a drain.
func TestLeaderPaused_DecidesNothingFromItsOldState(t *testing.T) {
	const copies = 6
	c := nodes.Start(t, binary, 3)
	var successes atomic.Int64
	for round := range either(2, 10) {
		each := func(f func(s staleCase, name string)) {
			for i, s := range staleCases() {
				for k := range copies {
					f(s, "n"+strconv.Itoa(round)+"-"+strconv.Itoa(i)+"-"+strconv.Itoa(k))
				}
			}
		}
		write := func(n *nodes.Node, s step, name string) {
			c.Until(fmt.Sprint(s), func() bool {
				a, err := s.send(n, name)
				return err == nil && a.Status == http.StatusOK
			})
		}
		c.WaitReady(c.Nodes()...)
		old := c.Leader()
		other := c.Others(old)[0]
		each(func(s staleCase, name string) {
			for _, w := range s.earlier {
				write(old, w, name)
			}
		})
		old.Signal(syscall.SIGSTOP)
		c.Until("a new leader", func() bool { return !slices.Contains([]string{"", old.ID}, other.NamesLeader()) })
		each(func(s staleCase, name string) { write(other, s.missed, name) })

		var requests sync.WaitGroup
		each(func(s staleCase, name string) {
			requests.Go(func() {
				succeeded, err := s.run(old, other, name)
				if err != nil {
					t.Errorf("round %d, %s: %v", round, s.name, err)
				} else if succeeded {
					successes.Add(1)
				}
			})
		})
		pass(200 * time.Millisecond) // until they wait in the node's sockets
		old.Signal(syscall.SIGCONT)
		requests.Wait()
	}
	t.Logf("%d requests succeeded", successes.Load())
	if successes.Load() == 0 {
		t.Error("every request was refused")
	}
}
