package grpcapi_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const resetRequest = "ConnectResetRequest"

// The SDKs close the old connection before they register over the new one.
func TestMove_InstancesStayWhenTheClientLeavesAsAsked(t *testing.T) {
	for name, c := range map[string]struct {
		takes time.Duration
		want  []string
	}{
		"at once":          {0, []string{"10.0.0.1"}},
		"slowly":           {50 * time.Second, []string{"10.0.0.1"}},
		"an exit later on": {2 * time.Minute, nil},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				w := startVirtual(t, nil)
				client := w.dial()
				client.Register("orders", "10.0.0.1")
				time.Sleep(2 * time.Second)
				w.server.ShedTo(report.Shed{Limit: 1})
				client.Push(resetRequest)
				time.Sleep(c.takes)
				if client.Gone() {
					t.Fatal("the node closed the connection")
				}
				client.Close()
				time.Sleep(time.Second)
				same(t, "what is published", w.instances("orders"), c.want...)
			})
		})
	}
}

func TestShedTo_AsksTheOldestOnceAndClosesOnlyByForce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		var clients []*grpcclient.Client
		for _, setup := range []string{strings.Replace(grpcclient.GoSetup, "-Go-", "-Python-", 1), grpcclient.GoSetup, grpcclient.GoSetup} {
			c := w.open()
			c.SetUp(setup)
			clients = append(clients, c)
			time.Sleep(2 * time.Second)
		}
		python, older, newer := clients[0], clients[1], clients[2]
		python.Register("orders", "10.0.0.1")
		shed := func(why string, order report.Shed, want int) {
			t.Helper()
			if got := w.server.ShedTo(order); got != want {
				t.Fatalf("%s: %d clients moved, want %d", why, got, want)
			}
		}
		shed("too young", report.Shed{Limit: 9, MinAge: time.Minute}, 0)
		shed("limited", report.Shed{Limit: 1}, 1)
		older.Push(resetRequest)
		shed("one is leaving", report.Shed{Keep: 2, Limit: 9}, 0)
		time.Sleep(6 * time.Second)
		shed("it has stayed", report.Shed{Keep: 2, Limit: 9}, 1)
		newer.Push(resetRequest)
		time.Sleep(6 * time.Second)
		shed("nobody is left to ask", report.Shed{Limit: 9}, 0)
		shed("by force", report.Shed{Keep: 1, Limit: 9, Force: true}, 2)
		time.Sleep(time.Second)
		if !python.Gone() || !older.Gone() || newer.Gone() {
			t.Errorf("gone: %v, %v, %v", python.Gone(), older.Gone(), newer.Gone())
		}
		same(t, "what is published", w.instances("orders"), "10.0.0.1")
	})
}

func TestMove_NamesAServerThatTheSDKCanUse(t *testing.T) {
	unknown, up := report.Destination{Host: "10.0.0.2", Port: "8848"}, report.Destination{Host: "10.0.0.2", Port: "8848", Up: true}
	for _, c := range []struct {
		setup string
		to    report.Destination
		want  any
	}{
		{grpcclient.JavaSetup, report.Destination{}, nil},
		{grpcclient.JavaSetup, unknown, "10.0.0.2"},
		{grpcclient.GoSetup, report.Destination{}, "next.invalid"},
		{grpcclient.GoSetup, unknown, "next.invalid"},
		{grpcclient.GoSetup, up, "10.0.0.2"},
	} {
		memnet.Test(t, func(t *testing.T) {
			w := startVirtual(t, nil)
			client := w.open()
			client.SetUp(c.setup)
			id := w.server.Roster().Connections("")[0].ID
			if !w.server.Move(t.Context(), id, c.to) || w.server.Move(t.Context(), "none", c.to) {
				t.Fatal("not just the known connection was asked")
			}
			if got := client.Push(resetRequest)["serverIp"]; got != c.want {
				t.Errorf("%+v: the request names %v, want %v", c.to, got, c.want)
			}
		})
	}
}

// A request to move would make the node take the client's death for that move, and keep its instances.
func TestMove_AsksNoClientThatCannotMove(t *testing.T) {
	for name, move := range map[string]func(*world, string) bool{
		"Move":     func(w *world, id string) bool { return w.server.Move(context.Background(), id, report.Destination{}) },
		"Redirect": func(w *world, id string) bool { return w.server.Redirect(id, "", "") },
	} {
		for _, setup := range []string{pythonSetup, `{"clientVersion":"Nacos-Rust-Client:0.9.1"}`} {
			memnet.Test(t, func(t *testing.T) {
				w := startVirtual(t, nil)
				client := w.dialAs(setup)
				client.Register("orders", "10.0.0.1")
				time.Sleep(2 * time.Second)
				asked := move(w, w.server.Roster().Connections("")[0].ID)
				if asked || len(resets(client)) > 0 || client.Gone() {
					t.Errorf("%s has asked or disconnected the client %s", name, setup)
				}
				client.Close()
				time.Sleep(time.Second)
				same(t, "what a dead client publishes after "+name, w.instances("orders"))
			})
		}
	}
}
