package cluster

import (
	"net"
	"net/http"
	"testing"
	"time"
)

// A link that holds bytes back reads no further, so it does not see that the nodes have closed their ends.
func TestStop_EndsConnectionsThatHoldDroppedBytesBothWays(t *testing.T) {
	peer, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	dropping := newLink()
	dropping.set(Fault{Drop: true})
	r := &relays{links: [][]*link{{dropping}}}
	c := &Cluster{wires: r, transport: &http.Transport{}}
	near, err := dialThrough(t.Context(), peer.Addr().String(), dropping, dropping, &r.carry)
	if err != nil {
		t.Fatal(err)
	}
	far, err := peer.Accept()
	if err != nil {
		t.Fatal(err)
	}
	for _, end := range []net.Conn{near, far} {
		if _, err := end.Write([]byte("held")); err != nil {
			t.Fatal(err)
		}
		end.Close()
	}

	stopped := make(chan struct{})
	go func() { c.Stop(); close(stopped) }()
	select {
	case <-stopped:
	case <-time.After(10 * time.Second):
		t.Error("Stop still waits for the connection")
		dropping.set(Fault{Reset: true})
		<-stopped
	}
}
