package push

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
)

// TestVeryLargeService_IsServedWhole: thousands of hosts in one service were more than a
// message may hold, or each change cost a full copy for every subscriber (alibaba/nacos
// #7429).
func TestVeryLargeService_IsServedWhole(t *testing.T) {
	instances, changes, subscribers := longform.Either(500, 1500), longform.Either(3, 10), longform.Either(9, 30)
	c := cluster.StartCalm(t, 3, nil)
	padded := strings.Replace(cluster.Lasting, "metadata=%7B", "metadata=%7B%22k%22%3A%22"+strings.Repeat("v", 250)+"%22%2C", 1)
	c.Fill(t, "svc", 0, instances, padded)
	for i := range subscribers {
		newSubscriber(t).subscribe(c.Members()[i%3], "serviceName=svc")
	}
	stop := c.Beating(2, func(m *cluster.Member, _ int) bool {
		_, err := m.Beat("svc", "10.1.0.1", rand.IntN(instances))
		return err == nil
	})
	defer stop()
	var took []time.Duration
	for i := range changes {
		c.Fill(t, "svc", i, i+1, padded, fmt.Sprintf("weight=%d", 2+i))
		start := time.Now()
		text := c.Members()[i%3].Must(t, http.MethodGet, "/instance/list", "serviceName=svc")
		took = append(took, time.Since(start))
		var list struct{ Hosts []json.RawMessage }
		if err := json.Unmarshal([]byte(text), &list); err != nil || len(list.Hosts) != instances {
			t.Fatalf("%d of %d hosts in %d bytes, %v", len(list.Hosts), instances, len(text), err)
		}
	}
	slices.Sort(took)
	t.Logf("lists of %d hosts between changes: median %s, longest %s", instances, took[changes/2], took[changes-1])
	for _, m := range c.Members() {
		c.Until("all of them with the last weight on "+m.ID, func() bool {
			return m.Healthy("svc") == instances && strings.Contains(m.Detail("svc", "10.1.0.1", changes-1), fmt.Sprintf(`"weight":%d.0`, 1+changes))
		})
	}
}
