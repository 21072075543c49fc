package gate

import (
	"net"
	"net/netip"
	"sync"
	"testing"
)

// httpPipe returns the two ends of an HTTP connection through a gate.
func httpPipe(t *testing.T, g *Gate) (client, server net.Conn) {
	client, in := net.Pipe()
	out, server := net.Pipe()
	p := &pipe{client: in, server: out, silent: &g.silent, registrations: &g.registrations}
	var running sync.WaitGroup
	running.Go(p.run)
	t.Cleanup(func() {
		p.close(Test)
		running.Wait()
	})
	return client, server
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

func TestRegistrations_AreRecordedFromTheRequestToTheResponse(t *testing.T) {
	const (
		heartbeat    = "PUT /nacos/v1/ns/instance/beat?ip=127.9.0.1 HTTP/1.1\r\nHost: a\r\n\r\n"
		registration = "POST /nacos/v1/ns/instance?metadata=%7B%22version%22%3A%227%22%7D&ip=127.9.0.1 HTTP/1.1\r\nHost: a\r\n\r\n"
		response     = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	)
	g, err := Open(netip.Addr{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	client, server := httpPipe(t, g)
	otherClient, otherServer := httpPipe(t, g)

	relay(t, client, server, registration)
	relay(t, otherClient, otherServer, heartbeat)
	relay(t, otherServer, otherClient, response)
	got := g.Registrations()
	if len(got) != 1 || got[0].IP != "127.9.0.1" || got[0].Metadata["version"] != "7" || !got[0].Ended.IsZero() {
		t.Fatalf("while the registration waits: %+v", got)
	}

	relay(t, server, client, response)
	ended := g.Registrations()[0].Ended
	if ended.Before(got[0].At) {
		t.Errorf("sent at %v, ended at %v", got[0].At, ended)
	}

	relay(t, client, server, heartbeat)
	relay(t, server, client, response)
	got = g.Registrations()
	if len(got) != 1 || !got[0].Ended.Equal(ended) {
		t.Errorf("after a heartbeat on the same connection: %+v, want the end at %v", got, ended)
	}
}
