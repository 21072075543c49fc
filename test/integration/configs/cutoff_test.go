package configs

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// longPoller is Java 1.4 with a listener.
type longPoller struct {
	sdkmodel.Configuration
	content atomic.Value
}

func startLongPoller(t *testing.T, nodes *cluster.Cluster) *longPoller {
	o := sdkmodel.Options{SDK: sdkmodel.Java1}
	for _, m := range nodes.Members() {
		o.Nodes = append(o.Nodes, m.Node.HTTPAddr())
	}
	p := &longPoller{Configuration: sdkmodel.StartConfiguration(o)}
	t.Cleanup(p.Close)
	p.Listen("g", "d", func(content string) { p.content.Store(content) })
	time.Sleep(time.Second)
	return p
}

func TestLongPoll_LeavesANodeThatIsCutOff(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := start(t, 3, nil)
		p := startLongPoller(t, nodes)
		at, _ := p.Listening()
		lost := nodes.Members()[at]
		nodes.Isolate(lost, cluster.Fault{Drop: true})
		nodes.AwaitOther(lost).Must(t, "POST", "/nacos/v1/cs/configs", "group=g&dataId=d&content=new")
		time.Sleep(76 * time.Second)
		if got := p.content.Load(); got != "new" {
			t.Errorf("the listener has %v", got)
		}
	})
}

// Java 1.4.7 pauses, and reports the servers as down, only when the tries of a poll have failed for 45 s.
func TestLongPoll_NeverFailsWithoutAnyMajority(t *testing.T) {
	for name, killed := range map[string]bool{"the others are cut off": false, "the others are killed": true} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				nodes := start(t, 3, nil)
				p := startLongPoller(t, nodes)
				at, _ := p.Listening()
				for i, m := range nodes.Members() {
					if !killed {
						nodes.Isolate(m, cluster.Fault{Drop: true})
					} else if i != at {
						m.Kill()
					}
				}
				p.mustKeepPolling(t)
			})
		})
	}
}

func (p *longPoller) mustKeepPolling(t *testing.T) {
	for second := range 150 {
		time.Sleep(time.Second)
		if _, polls := p.Listening(); !polls {
			t.Fatalf("no poll after %d s", second)
		}
	}
}
