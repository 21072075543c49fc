package leases

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// repeatedly calls each function every 300 ms until stop is called.
func repeatedly(calls ...func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	for _, f := range calls {
		wg.Go(func() {
			for ctx.Err() == nil {
				f()
				select {
				case <-ctx.Done():
				case <-time.After(300 * time.Millisecond):
				}
			}
		})
	}
	return func() { cancel(); wg.Wait() }
}

// TestGroupOfABeat_NoSecondServiceAndNoExpiry: the group of a beat was ignored. A second
// service came into being in the default group, while the registered one expired
// (alibaba/nacos #6693, PR #6710; hyperf/hyperf #3873). Each instance lives on one form of
// beat alone, until one that is silent has gone.
func TestGroupOfABeat_NoSecondServiceAndNoExpiry(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		full := func(name string, port int) string {
			return "&beat=" + url.QueryEscape(fmt.Sprintf(`{"ip":"10.1.0.1","port":%d,"serviceName":"%s"}`, port, name))
		}
		forms := []string{
			"serviceName=svc&groupName=G1" + full("svc", 1), "serviceName=G1@@svc" + full("svc", 2), "serviceName=svc&groupName=G1" + full("G1@@svc", 3),
			"serviceName=svc&groupName=G1&ip=10.1.0.1&port=4", "serviceName=G1@@svc&ip=10.1.0.1&port=5",
		}
		var beats []func()
		for i, form := range forms {
			c.Leader().Must(t, http.MethodPost, "/instance", fmt.Sprintf("serviceName=svc&groupName=G1&ip=10.1.0.1&port=%d&%s", i+1, cluster.Short))
			beats = append(beats, func() { _, _ = c.Members()[i%3].Do(http.MethodPut, "/instance/beat", form) })
		}
		stop := repeatedly(beats...)
		defer stop()
		c.Leader().Must(t, http.MethodPost, "/instance", "serviceName=silent&groupName=G2&ip=10.1.0.1&port=9&"+cluster.Short)
		silent := func() bool { hosts, err := c.Leader().List("G2@@silent"); return err == nil && len(hosts) == 0 }
		for end := time.Now().Add(wait.Patience); !silent() && time.Now().Before(end); <-time.After(100 * time.Millisecond) {
			for _, m := range c.Members() {
				if text := m.Must(t, http.MethodGet, "/service/list", "pageNo=1&pageSize=10"); text != `{"doms":[],"count":0}` {
					t.Fatalf("the default group on %s: %s", m.ID, text)
				}
			}
		}
		if !silent() {
			t.Fatal("an instance with the same timeouts and without beats is still there")
		}
		for _, m := range c.Members() {
			c.Until("all five healthy on "+m.ID, func() bool { return m.Healthy("G1@@svc") == len(forms) })
			if text := m.Must(t, http.MethodGet, "/service/list", "pageNo=1&pageSize=10&groupName=G1"); text != `{"doms":["svc"],"count":1}` {
				t.Errorf("group G1 on %s: %s", m.ID, text)
			}
		}
	})
}

// TestBeatOfAPersistentInstance_NeitherConvertsNorEvicts: beats put a persistent instance
// under the timer of those that beat, and it was evicted when they ended (alibaba/nacos
// #910; nacos-sdk-python #96). Its timeouts say 1.5 and 3 seconds, in vain.
func TestBeatOfAPersistentInstance_NeitherConvertsNorEvicts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		c.Leader().Must(t, http.MethodPost, "/instance", "serviceName=svc&ip=127.0.0.1&port=1&ephemeral=false&"+cluster.Brief)
		c.Leader().Must(t, http.MethodPost, "/instance", "serviceName=other&ip=10.1.0.1&port=1&"+cluster.Brief)
		c.Sync()
		for i, beat := range []string{`{"ip":"127.0.0.1","port":1}`, `{"ip":"127.0.0.1","port":1,"ephemeral":true}`, `{"ip":"127.0.0.1","port":1,"ephemeral":false}`} {
			text := c.Members()[i].Must(t, http.MethodPut, "/instance/beat", "serviceName=svc&beat="+url.QueryEscape(beat))
			if !strings.Contains(text, `"code":10200`) {
				t.Errorf("beat %s: %s", beat, text)
			}
		}
		c.Leader().Must(t, http.MethodPut, "/instance/beat", "serviceName=svc&ip=127.0.0.1&port=1")
		c.Until("an ephemeral instance with the same timeouts gone", func() bool {
			hosts, err := c.Leader().List("other")
			return err == nil && len(hosts) == 0
		})
		for end := time.Now().Add(2 * time.Second); time.Now().Before(end); <-time.After(100 * time.Millisecond) {
			for _, m := range c.Members() {
				var list struct{ Hosts []struct{ Ephemeral bool } }
				text := m.Must(t, http.MethodGet, "/instance/list", "serviceName=svc")
				if err := json.Unmarshal([]byte(text), &list); err != nil || len(list.Hosts) != 1 || list.Hosts[0].Ephemeral {
					t.Fatalf("%s lists %s", m.ID, text)
				}
			}
		}
	})
}
