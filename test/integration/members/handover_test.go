package members

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// keptConnection makes one request and returns what follows the response.
func keptConnection(t *testing.T, m *cluster.Member, path string) (rest io.Reader, kept bool) {
	conn, err := sockets.Dial(t.Context(), "tcp", m.Node.HTTPAddr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(10 * time.Second))
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: x\r\n\r\n", path)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	io.Copy(io.Discard, response.Body)
	return conn, !response.Close
}

func TestRemoval_HandsClientsOverFirst(t *testing.T) {
	const fast, general = "/nacos/v1/ns/instance/list?serviceName=orders", "/livez"
	for _, who := range []string{"a follower", "the node that is asked", "the leader"} {
		t.Run(who, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, at := startWithClients(t)
				leaving, other := at.node, c.Others(at.node)[0]
				asked := other
				switch who {
				case "the node that is asked":
					asked = leaving
				case "the leader":
					change(t, other, roster.Change{Action: roster.Transfer, ID: leaving.ID})
				}
				at.grpc.Register("stock", "127.0.0.9")
				idleFast, _ := keptConnection(t, leaving, fast)
				idleGeneral, _ := keptConnection(t, leaving, general)
				var removal sync.WaitGroup
				defer removal.Wait()
				removal.Go(func() {
					if a, err := asked.Call("POST", "/api/v1/members/remove?id="+leaving.ID, ""); err != nil || a.Status != http.StatusOK {
						t.Errorf("remove: %v, %v", a, err)
					}
				})
				awaitNotReady(t, leaving, "about to be removed")
				for i := range 9 { // a load balancer still sends requests
					if a, err := leaving.Register("late", "127.0.0.3", 80+i); err != nil || a.Status != http.StatusOK {
						t.Fatalf("write %d: %v, %v", i, a, err)
					}
					if _, kept := keptConnection(t, leaving, fast); kept {
						t.Fatal("a connection is kept")
					}
					time.Sleep(500 * time.Millisecond)
				}
				if !at.grpc.Gone() || leaving.Node.GRPC().Load().Accepting || at.watching() {
					t.Error("the node still has gRPC clients or watches")
				}
				for _, idle := range []io.Reader{idleFast, idleGeneral} {
					if _, err := io.ReadAll(idle); err != nil {
						t.Errorf("an idle connection stays: %v", err)
					}
				}
				removal.Wait()
				awaitRemoval(c, leaving)
				if other.Healthy("stock") != 1 {
					t.Error("the instance has left before its client could register again")
				}

				change(t, other, roster.Change{Action: roster.Allow, ID: leaving.ID})
				c.Until("the node serves again", at.served)
				grpcclient.Dial(t, leaving.Node.GRPC().Addr().String())
				if _, kept := keptConnection(t, leaving, general); !kept {
					t.Error("the node keeps no connection after its return")
				}
			})
		})
	}
}

func TestRefusedRemoval_DisturbsNoClient(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, at := startWithClients(t)
		c.Followers()[1].Stop()
		if a, err := c.Leader().Call("POST", "/api/v1/members/remove?id="+at.node.ID, ""); err != nil || a.Status != http.StatusConflict {
			t.Fatalf("remove: %v, %v", a, err)
		}
		time.Sleep(6 * time.Second)
		if !at.served() || at.grpc.Gone() {
			t.Error("the node has sent its clients away")
		}
	})
}

func TestRemovalThatFailsAfterTheHandover_LeavesTheMemberReady(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, at := startWithClients(t)
		leader, third := c.Leader(), c.Followers()[1]
		time.AfterFunc(time.Second, func() { c.Isolate(third, cluster.Fault{Reset: true}) })
		if a, err := leader.Call("POST", "/api/v1/members/remove?id="+at.node.ID, ""); err != nil || a.Status != http.StatusConflict {
			t.Fatalf("remove: %v, %v", a, err)
		}
		if !at.served() {
			t.Error("the member stays unready, and so looks removed")
		}
	})
}

// An operator whose request has timed out repeats it, so a second handover can end after the member is gone.
func TestRepeatedRemoval(t *testing.T) {
	for name, want := range map[string]struct {
		meanwhile []roster.Action
		status    int
		members   string
	}{
		"succeeds too":           {[]roster.Action{roster.Remove}, http.StatusOK, "n1:voter n2:voter n3:removed"},
		"outlasts a demotion":    {[]roster.Action{roster.Demote}, http.StatusOK, "n1:voter n2:voter n3:removed"},
		"does not undo an allow": {[]roster.Action{roster.Remove, roster.Allow}, http.StatusConflict, threeVoters},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, n1, n2, n3 := startThree(t, nil)
				change(t, n1, roster.Change{Action: roster.Transfer, ID: "n1"})
				var removal sync.WaitGroup
				defer removal.Wait()
				removal.Go(func() {
					if a, err := n2.Call("POST", "/api/v1/members/remove?id=n3", ""); err != nil || a.Status != want.status {
						t.Errorf("remove: %v, %v, want status %d", a, err, want.status)
					}
				})
				awaitNotReady(t, n3, "about to be removed")
				time.Sleep(100 * time.Millisecond)
				for _, action := range want.meanwhile {
					change(t, n1, roster.Change{Action: action, ID: "n3"})
				}
				removal.Wait()
				settled(t, want.members, n1, n2)
				if want.members == threeVoters {
					c.WaitReady()
				}
			})
		})
	}
}
