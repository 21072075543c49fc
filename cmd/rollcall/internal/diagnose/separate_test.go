package diagnose

import (
	"regexp"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestDoctor_FailsForNodesThatEachBeganAlone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		alone := false
		s, c := clitest.Live(t, Commands, func(o *server.Options) {
			if alone {
				o.BootstrapExpect = 1
				o.Join = nil
			}
		})
		n1, n2, n3 := c.Members()[0], c.Members()[1], c.Members()[2]
		for _, m := range c.Members() {
			m.Stop()
			m.Wipe()
		}
		alone = true
		for _, m := range c.Members() {
			m.Start()
			c.Until(m.ID+" has its own cluster", func() bool { return m.Node.Raft().Status().ClusterID != "" })
			m.Stop()
		}

		alone = false
		n1.Start()
		t.Setenv(cli.EnvName("addr"), n1.HTTP)
		s.Until("doctor", clitest.Succeeds) // an address of --join at which nothing runs is harmless
		n2.Start()
		n3.Start()
		for _, other := range []string{n2.Peer, n3.Peer} {
			s.Until("doctor", matches(`join +n1 +FAIL +`+regexp.QuoteMeta(other)+` is in its --join, but belongs to another cluster`))
		}
		s.Fails("doctor", cli.ExitFailure, "2 checks failed")

		// This is what the advice says.
		n2.Stop()
		n3.Stop()
		n2.Wipe()
		n3.Wipe()
		n2.Start()
		n3.Start()
		s.Until("doctor", matches(`cluster +- +ok +3 members up`))
		s.Until("doctor", clitest.Succeeds)
	})
}

func TestDoctor_SaysWhyNoClusterHasFormed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		for _, m := range c.Members() {
			m.Stop()
			m.Wipe()
		}
		n1 := c.Members()[0]
		n1.Start()
		said := s.Until("doctor --addr "+n1.HTTP, clitest.Prints("1 of 3 nodes reached")).Stdout
		if wrong := regexp.MustCompile(`members recover|\\n|rollcall doctor to`).FindString(said); wrong != "" {
			t.Errorf("%q does not help before the first start:\n%s", wrong, said)
		}
	})
}
