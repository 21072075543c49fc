package consumers

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestMerge_ADeadPollerStaysSilentUntilAllNodesForgetIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		id, q := poller(1), &Query{}
		id.Agent, q.Services = "Nacos-Java-Client:v1.4.7", append(q.Services, shop)
		nodes := []*Memory{NewMemory(time.Minute, DefaultBytes), NewMemory(time.Minute, DefaultBytes)}
		for _, n := range []int{0, 1, 1, 0} {
			time.Sleep(usualPoll)
			nodes[n].Read(id, List{Revision: 1})
		}
		for dead := 1; dead <= 71; dead++ {
			time.Sleep(time.Second)
			var reports []Consumer
			var evidence Evidence
			for _, m := range nodes {
				m.Sweep()
				m.Each(q, func(c Consumer) { reports = append(reports, c) })
				evidence.Add("", Evidence{Forgotten: m.oldest(), Lapsed: m.Lapsed(q, 1)})
			}
			merged := Merge(reports, evidence)
			if known := len(merged) > 0; known != (dead < 60) || known && merged[0].Silent(time.Now()) != (dead > 31) {
				t.Fatalf("after %d s: %+v", dead, merged)
			}
		}
		time.Sleep(NamedFor)
		nodes[0].Sweep()
		nodes[1].Sweep()
		if left := nodes[0].Bytes() + nodes[1].Bytes(); left != 0 {
			t.Errorf("%d bytes stay", left)
		}
	})
}
