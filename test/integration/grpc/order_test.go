package grpc

import (
	"context"
	"sync"
	"testing"

	publishing "github.com/rollcall-io/rollcall/grpcapi/publish"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// delayingWriter lets its first command time out and keeps it, as a stalled link to the leader does.
type delayingWriter struct {
	publishing.Writer
	once    sync.Once
	delayed chan command.Command
}

func (w *delayingWriter) Propose(ctx context.Context, c command.Command) (result command.Result, err error) {
	w.once.Do(func() { w.delayed <- c; err = registry.ErrUncertain })
	if err != nil {
		return result, err
	}
	return w.Writer.Propose(ctx, c)
}

func TestSessions_ARegistrationThatTimedOutCannotFollowItsDeregistration(t *testing.T) {
	c := cluster.StartCalm(t, 1, nil)
	node := c.Members()[0].Node
	c.Until("the newest feature level", func() bool { return node.State().FeatureLevel() >= command.LevelClaims })
	writer := &delayingWriter{Writer: node.Raft(), delayed: make(chan command.Command, 1)}
	o := publishing.DefaultOptions()
	o.State, o.Writer, o.Node, o.Epoch = node.State(), writer, "elsewhere", 1
	sessions := publishing.New(o)
	sessions.Open("c1", "127.0.0.1", "", "")
	defer sessions.Close("c1", true)

	key := registry.NewServiceKey("", "", "orders")
	spec := registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "127.0.0.2", Port: 80}, Ephemeral: true}
	for _, specs := range [][]registry.Spec{{spec}, nil} {
		if err := sessions.Publish(t.Context(), "c1", key, specs); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := node.Raft().Propose(t.Context(), <-writer.delayed); err != nil {
		t.Fatal(err)
	}
	if got := shown(c.Members()[0], "orders"); len(got) > 0 {
		t.Errorf("%v is listed after its deregistration", got)
	}
}
