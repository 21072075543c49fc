package publish

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestLowDisk_RefusedServicesHoldUpNoOtherAndFollowLater(t *testing.T) {
	withSlowLog(t, func(t *testing.T, l *slowLog) {
		var freed atomic.Bool
		var attempts atomic.Int64
		l.refuse = func(p command.SessionPublish) *registry.Error {
			if attempts.Add(1); p.Service.Name() == "accepted" || freed.Load() {
				return nil
			}
			return registry.ErrDiskFull
		}
		register := func(service string) error {
			time.Sleep(time.Millisecond)
			address := registry.Address{Cluster: registry.DefaultCluster, IP: "10.0.0.1", Port: 1}
			specs := []registry.Spec{{Address: address, Ephemeral: true, Enabled: true, Healthy: true, Weight: 1}}
			return l.Publish(t.Context(), "c1", Change{Service: registry.NewServiceKey("", "", service), Specs: specs})
		}
		if err := register("new-0"); !errors.Is(err, registry.ErrTimeout) {
			t.Fatalf("%v before another leader could take over", err)
		}
		time.Sleep(3 * time.Second)
		began, before := time.Now(), attempts.Load()
		for i := range 10 {
			if err := register(fmt.Sprint("new-", i)); !errors.Is(err, registry.ErrDiskFull) {
				t.Fatalf("call %d: %v", i, err)
			}
		}
		if err := register("accepted"); err != nil || time.Since(began) > time.Second || attempts.Load()-before > 11 {
			t.Errorf("%v after %s and %d attempts", err, time.Since(began), attempts.Load()-before)
		}
		freed.Store(true)
		time.Sleep(5 * time.Second)
		if session, _ := l.Session("c1"); len(session.Services) != 11 {
			t.Errorf("%d services once there was space", len(session.Services))
		}
	})
}
