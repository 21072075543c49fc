package diagnose

import (
	"io"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestStatusAndDoctor_FailForAddressesOfTwoClusters(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		s.Until("doctor", clitest.Succeeds)
		n1, n2 := c.Members()[0], c.Members()[1]
		stranger := c.StartNeighbour(1, nil).Agreed()
		ours := n1.HTTP + ", " + n2.HTTP + " in cluster " + n1.Node.Raft().Status().ClusterID
		theirs := stranger.HTTP + " in cluster " + stranger.Node.Raft().Status().ClusterID
		for _, order := range [][]string{{n1.HTTP, n2.HTTP, stranger.HTTP}, {stranger.HTTP, n1.HTTP, n2.HTTP}} {
			for _, command := range []string{"status", "doctor"} {
				r := s.Exec(command + " --addr " + strings.Join(order, ","))
				says(t, r.Stdout+r.Stderr, "the addresses belong to different clusters", ours, theirs)
				if r.Code != cli.ExitFailure {
					t.Errorf("%s %v exits with %d", command, order, r.Code)
				}
			}
		}
	})
}

func TestStatusAndDoctor_PassOverAddressesWithoutACluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		s.Until("doctor", clitest.Succeeds)
		other := c.StartNeighbour(3, func(o *server.Options) {
			o.Auth = true
			o.Stdout = io.Discard
		})
		for _, m := range other.Members() {
			m.Stop()
			m.Wipe()
		}
		empty := other.Members()[0]
		empty.Start()
		addrs := " --addr " + c.Members()[0].HTTP + "," + empty.HTTP + "," + freeport.FreeAddress(t)
		s.Must("status" + addrs)
		if report := s.Must("doctor" + addrs); strings.Contains(report, "addresses ") {
			t.Errorf("a finding about the addresses:\n%s", report)
		}
	})
}

func TestStatusAndDoctor_FailForAnAddressThatRefusesToNameItsCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		s.Until("doctor", clitest.Succeeds)
		guarded := c.StartNeighbour(1, func(o *server.Options) {
			o.Auth = true
			o.Stdout = io.Discard
		}).Agreed()
		for _, command := range []string{"status", "doctor"} {
			r := s.Exec(command + " --addr " + c.Members()[0].HTTP + "," + guarded.HTTP)
			says(t, r.Stdout+r.Stderr, "different clusters", "refused by "+guarded.HTTP)
			if r.Code != cli.ExitFailure {
				t.Errorf("%s exits with %d", command, r.Code)
			}
		}
	})
}

func TestStatus_OnANodeOfADefaultClusterTakesTheOtherMembersRefusalsForNormal(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		clitest.FromNode()
		s, c := clitest.Live(t, Commands, func(o *server.Options) {
			if o.NodeID != "n1" { // to which this machine is another one
				o.TrustedProxies = []string{"127.0.0.1"}
			}
		})
		s.Until("status --addr "+c.Members()[0].HTTP, clitest.Succeeds)
		both := " --addr " + c.Members()[0].HTTP + "," + c.Members()[1].HTTP
		s.Must("status" + both)
		says(t, s.Exec("doctor"+both).Stdout, "not checked without a login: the cluster of "+c.Members()[1].HTTP)
	})
}
