package push

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestCluster_StreamsEndWithTheNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, nil)
		m := c.Members()[0]
		var group sync.WaitGroup
		var open atomic.Int64
		for range 50 {
			group.Go(func() {
				resp, err := c.Client(0).Get(m.HTTP + "/api/v1/watch?service=svc")
				if err != nil {
					t.Error(err)
					return
				}
				defer resp.Body.Close()
				lines := bufio.NewReader(resp.Body)
				if _, err := lines.ReadString('\n'); err != nil {
					t.Error(err)
				}
				open.Add(1)
				if _, err := io.Copy(io.Discard, lines); err != nil {
					t.Errorf("the stream was cut: %v", err)
				}
			})
		}
		c.Until("50 open streams", func() bool { return open.Load() == 50 })
		began := time.Now()
		m.Stop()
		group.Wait()
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("stopping took %s", took)
		}
	})
}

// It runs in real time, to count real descriptors.
func TestCluster_ThousandWatchersComeAndGoAndLeaveNothing(t *testing.T) {
	c := cluster.Start(t, 1, nil)
	m := c.Members()[0]
	before := cluster.Descriptors()
	for range longform.Either(1, 2) {
		ctx, cancel := context.WithCancel(t.Context())
		var group sync.WaitGroup
		var told atomic.Int64
		for i := range 1000 {
			group.Go(func() {
				w := &watcher{t: t, c: c, state: make(map[string]float64), heard: func() { told.Add(1) }}
				w.listen(ctx, fmt.Sprintf("%s/api/v1/watch?service=svc%d", m.HTTP, i%10))
			})
		}
		progress(t, c, &told, 1000)
		for i := range 10 {
			m.MustRegister(fmt.Sprintf("svc%d", i), "10.0.0.1", 1+int(told.Load()), cluster.Lasting)
		}
		progress(t, c, &told, 2000)
		cancel()
		group.Wait()
		c.Until("no open watch", func() bool { return strings.Contains(m.Metrics(t), "\nrollcall_push_watches 0\n") })
	}
	c.Client(0).CloseIdleConnections()
	c.Until("descriptors as before", func() bool { return cluster.Descriptors() <= before+20 })
}
