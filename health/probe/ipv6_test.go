package probe

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestProber_DialsAnAddressInBrackets(t *testing.T) {
	run(t, func(t *testing.T, b *stage) {
		time.Sleep(time.Minute)
		if b.probed("[::1]:80") == 0 {
			t.Error("[::1]:80 was not probed")
		}
	}, func(b *stage) {
		b.add(service, false, registry.Address{Cluster: registry.DefaultCluster, IP: "[::1]", Port: 80})
	})
}
