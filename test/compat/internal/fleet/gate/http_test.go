package gate

import (
	"net"
	"net/netip"
	"sync"
	"testing"
)

const (
	heartbeat    = "PUT /nacos/v1/ns/instance/beat?ip=127.9.0.1 HTTP/1.1\r\nHost: a\r\n\r\n"
	registration = "POST /nacos/v1/ns/instance?metadata=%7B%22version%22%3A%227%22%7D&ip=127.9.0.1 HTTP/1.1\r\nHost: a\r\n\r\n"
	lookup       = "GET /nacos/v1/ns/instance/list?ip=127.9.0.1 HTTP/1.1\r\nHost: a\r\n\r\n"
	accepted     = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	unavailable  = "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"
	renewed      = "HTTP/1.1 200 OK\r\nContent-Length: 14\r\n\r\n{\"code\":10200}"
	notFound     = "HTTP/1.1 200 OK\r\nContent-Length: 14\r\n\r\n{\"code\":20404}"
)

// httpConnection is both ends of an HTTP connection through a gate.
type httpConnection struct {
	client, server net.Conn
	running        sync.WaitGroup
}

func emptyGate(t *testing.T) *Gate {
	g, err := Open(netip.Addr{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func connectHTTP(t *testing.T, g *Gate, node int) *httpConnection {
	client, in := net.Pipe()
	out, server := net.Pipe()
	c := &httpConnection{client: client, server: server}
	p := &pipe{node: node, client: in, server: out, silent: &g.silent, requests: &g.requests}
	c.running.Go(p.run)
	t.Cleanup(func() {
		p.close(Test)
		c.running.Wait()
	})
	return c
}

func relay(t *testing.T, from, to net.Conn, text string) {
	t.Helper()
	_, err := from.Write([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	_, err = to.Read(make([]byte, len(text)))
	if err != nil {
		t.Fatal(err)
	}
}

func TestRequests_AreRecordedWithTheirResponses(t *testing.T) {
	g := emptyGate(t)
	slow := connectHTTP(t, g, 0)
	quick := connectHTTP(t, g, 1)

	relay(t, slow.client, slow.server, registration)
	relay(t, quick.client, quick.server, heartbeat)
	relay(t, quick.server, quick.client, notFound)
	got := g.Requests()
	if len(got) != 2 {
		t.Fatalf("got %+v, want a registration and a heartbeat", got)
	}
	if !got[0].Register || got[0].IP != "127.9.0.1" || got[0].Metadata["version"] != "7" || !got[0].Ended.IsZero() {
		t.Errorf("the registration that waits: %+v", got[0])
	}
	if got[1].Register || got[1].IP != "127.9.0.1" || got[1].Node != 1 || !got[1].Unknown {
		t.Errorf("the heartbeat: %+v", got[1])
	}

	relay(t, slow.server, slow.client, accepted)
	relay(t, slow.client, slow.server, lookup)
	relay(t, slow.server, slow.client, notFound)
	got = g.Requests()
	if len(got) != 2 || got[0].Ended.Before(got[0].At) || got[0].Unknown {
		t.Errorf("after the response, and a lookup on the same connection: %+v", got)
	}
}

func TestRequests_TellResponsesApart(t *testing.T) {
	g := emptyGate(t)
	c := connectHTTP(t, g, 0)
	for i, want := range []struct {
		request, response string
		ok, unknown       bool
	}{
		{registration, accepted, true, false},
		{registration, unavailable, false, false},
		{heartbeat, renewed, true, false},
		{heartbeat, notFound, true, true},
	} {
		relay(t, c.client, c.server, want.request)
		relay(t, c.server, c.client, want.response)
		got := g.Requests()[i]
		if got.OK != want.ok || got.Unknown != want.unknown {
			t.Errorf("after %q: %+v", want.response, got)
		}
	}
}

func TestRequests_EndWithTheirConnection(t *testing.T) {
	g := emptyGate(t)
	c := connectHTTP(t, g, 0)
	relay(t, c.client, c.server, registration)
	_ = c.server.Close()
	c.running.Wait()

	got := g.Requests()
	if len(got) != 1 || got[0].Ended.Before(got[0].At) {
		t.Errorf("got %+v, want one request that has ended", got)
	}
}
