package consumers

import (
	"bytes"
	"encoding/json"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

const (
	keptFor      = 90 * time.Second
	javaAgent    = "Nacos-Java-Client:v2.5.1"
	python1Agent = "Nacos-Python-Client:v1.0.0"
)

var ofShop = &Query{Services: []registry.ServiceKey{shop}}

func restarted(t *testing.T, m *Memory, downtime time.Duration) *Memory {
	t.Helper()
	var file bytes.Buffer
	stopped := time.Now()
	if err := m.Save(json.NewEncoder(&file)); err != nil {
		t.Fatal(err)
	}
	time.Sleep(downtime)
	next := NewMemory(keptFor, DefaultBytes)
	if err := next.Load(json.NewDecoder(&file)); err != nil {
		t.Fatal(err)
	}
	next.Resume(stopped)
	next.Sweep()
	return next
}

func onlyOne(t *testing.T, each func(*Query, func(Consumer)) bool) *Consumer {
	t.Helper()
	var all []Consumer
	each(ofShop, func(c Consumer) { all = append(all, c) })
	if len(all) != 1 {
		t.Fatalf("want one consumer: %+v", all)
	}
	return &all[0]
}

func client(p Protocol, agent string) Identity {
	id := poller(1)
	id.Protocol = p
	id.Agent = agent
	return id
}

func TestRestart_SilenceCountsFromTheClientsNextAttempt(t *testing.T) {
	for _, row := range []struct {
		id                   Identity
		downtime, silentFrom time.Duration
	}{
		{client(GRPC, javaAgent), time.Second, 17 * time.Second},
		{client(GRPC, javaAgent), time.Minute, 21 * time.Second},
		{client(GRPC, "Nacos-Python-Client:v3.2.0"), time.Second, 66 * time.Second},
		{client(UDP, "Nacos-Java-Client:v1.4.7"), 40 * time.Second, 71 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := NewMemory(keptFor, DefaultBytes)
			if now := time.Now().UnixNano(); row.id.Protocol == GRPC {
				m.Left(Consumer{Identity: row.id, Why: Disconnected, Heard: now, Left: now}, nil)
			} else {
				m.Read(row.id, List{Revision: 1})
			}
			c := onlyOne(t, restarted(t, m, row.downtime).Each)
			if at := time.Now().Add(row.silentFrom); c.Silent(at) || !c.Silent(at.Add(time.Second)) {
				t.Errorf("%s, down for %v: does not fall silent after %v", row.id.Agent, row.downtime, row.silentFrom)
			}
		})
	}
}

func TestRestart_LetsAConnectionReturnThatWasResetJustBefore(t *testing.T) {
	for before, want := range map[time.Duration]bool{time.Second / 2: true, time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			m := NewMemory(keptFor, DefaultBytes)
			m.Closed(Consumer{Identity: client(GRPC, javaAgent)}, []Subscription{{Subject: Subject{Service: shop}, Holds: List{Revision: 7}}})
			time.Sleep(before)
			c := onlyOne(t, restarted(t, m, 2*keptFor).EachClosed)
			if c.Holds.Revision != 7 || c.MayReconnect(time.Now().Add(longestReconnectPause)) != want {
				t.Errorf("closed %v before the stop: %+v", before, c)
			}
		})
	}
}

func TestRestart_GivesEachProcessOfAPollerItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := NewMemory(keptFor, DefaultBytes)
		m.Read(client(HTTP, python1Agent), List{Revision: 1})
		time.Sleep(time.Second)
		changed := time.Now()
		m.Read(client(HTTP, python1Agent), List{Revision: 2})
		c := onlyOne(t, restarted(t, m, 10*time.Second).Each)
		if c.AllPolledSince(changed, time.Now()) || !c.AllPolledSince(changed, time.Now().Add(20*time.Second)) {
			t.Errorf("%+v", c)
		}
	})
}

func TestRestart_KeepsRefusalsAndDeregistrations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := NewMemory(keptFor, DefaultBytes)
		m.Read(client(HTTP, python1Agent), List{Revision: 1})
		m.Deny(client(HTTP, python1Agent))
		time.Sleep(2 * keptFor)
		m.Deny(poller(2))
		m.deregistrations.Read(poller(3), List{})
		m = restarted(t, m, 2*keptFor)
		if c := onlyOne(t, m.EachVanished); c.Holds.Revision != 1 || len(m.Denied(ofShop)) != 1 || len(m.Deregistrations(1)) != 1 {
			t.Error(c, m.Denied(ofShop), m.Deregistrations(1))
		}
	})
}

func TestRestart_RefusesAMemoryThatLacksConsumers(t *testing.T) {
	filled := func(maxBytes int64) *Memory {
		m := NewMemory(keptFor, maxBytes)
		m.Read(poller(1), List{})
		m.Read(poller(2), List{})
		return m
	}
	if filled(1).Save(json.NewEncoder(io.Discard)) == nil {
		t.Error("a full memory was saved")
	}
	var file bytes.Buffer
	if err := filled(DefaultBytes).Save(json.NewEncoder(&file)); err != nil {
		t.Fatal(err)
	}
	if NewMemory(keptFor, 1).Load(json.NewDecoder(&file)) == nil {
		t.Error("a memory without room was loaded")
	}
}

type idleStream struct{}

func (idleStream) Holds() (Sighting, int64) { return Sighting{}, 0 }

// A stop takes seconds before it ends the watches. The reset of a stream that its client left long ago can arrive then.
func TestRestart_TakesOnlyAWatchThatTheStopEndedAsAliveUntilThen(t *testing.T) {
	for name, c := range map[string]struct {
		end    func(*Watcher)
		silent time.Duration
	}{
		"ended by the stop":      {func(w *Watcher) { w.Leave(Disconnected) }, 0},
		"broken during the stop": {(*Watcher).Break, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := NewMemory(keptFor, DefaultBytes)
				w := m.Watch(client(Watch, "curl"), notify.Watch{Namespace: shop.Namespace, Group: shop.Group(), Name: shop.FullName()}, idleStream{})
				time.Sleep(time.Minute)
				m.BeginStop()
				c.end(w)
				m = restarted(t, m, time.Second)
				time.Sleep(3 * keptFor)
				vanished := onlyOne(t, m.EachVanished)
				if silent := time.Duration(vanished.Left - vanished.Heard); silent != c.silent {
					t.Errorf("it counts as silent for %v, want %v", silent, c.silent)
				}
			})
		})
	}
}
