package grpcapi_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// configWorld is a world with configurations, whose node can lag and lose its majority.
type configWorld struct {
	*world
	publish.Writer
	service *configservice.Service

	lock     sync.Mutex
	store    *config.Store
	view     *config.View
	revision uint64
	behind   []config.Write // committed, and applied here only by CatchUp
	cutOff   bool
}

// startConfigs is startVirtual with a configuration service.
func startConfigs(t *testing.T, change func(*grpcapi.Options)) *configWorld {
	t.Helper()
	w := &configWorld{store: config.NewStore()}
	w.view = w.store.Freeze()
	w.service = configservice.New(configservice.Options{Replica: w})
	w.world = startVirtual(t, func(o *grpcapi.Options) {
		w.Writer, o.Writer, o.Configs = o.Writer, w, w.service
		if change != nil {
			change(o)
		}
	})
	var running sync.WaitGroup
	running.Go(func() { _ = w.service.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return w
}

func (w *configWorld) dialConfigs() *grpcclient.Client {
	c := w.open()
	c.SetUp(grpcclient.ConfigSetup(nil))
	c.Push("SetupAckRequest")
	return c
}

func (w *configWorld) Configs() *config.View {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.view
}

func (*configWorld) AwaitCurrent(context.Context) {}

func (w *configWorld) CatchUp(context.Context) error {
	w.lock.Lock()
	defer w.lock.Unlock()
	if w.cutOff {
		return registry.ErrNoLeader
	}
	for _, write := range w.behind {
		plan, revision, err := w.store.Plan(command.MinServingLevel, write, time.Now().UnixMilli(), w.revision)
		if err != nil {
			return err
		}
		for _, r := range plan {
			w.store.Replace(r)
			w.view, w.revision = w.store.Freeze(), revision
			w.service.ConfigsChanged([]config.Key{r.Key})
		}
	}
	w.behind = nil
	return nil
}

func (w *configWorld) ReadIndex(ctx context.Context) (uint64, error) { return w.Writer.ReadIndex(ctx) }

// Propose passes every command to the world, whose hook may fail or hold it.
func (w *configWorld) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	result, err := w.Writer.Propose(ctx, c)
	if write, is := c.(config.Write); is && err == nil {
		w.commit(write)
		err = w.CatchUp(ctx)
	}
	return result, err
}

func (w *configWorld) commit(write config.Write) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.behind = append(w.behind, write)
}

// elsewhere commits a publish that this node does not hear of yet.
func (w *configWorld) elsewhere(k grpcclient.Config, content string) {
	w.commit(config.Write{Ops: []config.Op{{Action: config.Put, Key: config.NewKey(k.Tenant, k.Group, k.DataID), Value: config.Value{Content: content}}}})
}

func (w *configWorld) cut(off bool) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.cutOff = off
}

func (w *configWorld) listeners(k grpcclient.Config) int {
	return len(w.service.Listeners(configservice.ListenerQuery{Key: config.NewKey(k.Tenant, k.Group, k.DataID)}))
}
