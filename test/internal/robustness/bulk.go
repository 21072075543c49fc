//go:build linux

package robustness

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// The bulk is over a megabyte that does not compress, so that a backup or a snapshot travels in
// several pieces, and takes long enough for a fault to hit it.
const (
	bulkInstances = 2400
	bulkServices  = 24
	bulkTexts     = 30 // of 26 random characters, in each instance
	bulkClients   = 12
)

func (r *run) registerBulk() {
	leader := r.leader()
	var acknowledged atomic.Int64
	var clients sync.WaitGroup
	for first := range bulkClients {
		clients.Go(func() {
			for i := first; i < bulkInstances; i += bulkClients {
				var text strings.Builder
				for range bulkTexts {
					text.WriteString(rand.Text())
				}
				form := registration(fmt.Sprint("bulk-", i%bulkServices), 1+i, text.String())
				if a, err := leader.Do(http.MethodPost, "/instance", form); err == nil && a.OK() {
					acknowledged.Add(1)
				}
			}
		})
	}
	clients.Wait()
	r.bulk = int(acknowledged.Load())
	r.note("%d instances in bulk", r.bulk)
}

// missingBulk counts the acknowledged instances of the bulk that the node lacks.
func (r *run) missingBulk(n *nodes.Node) (int, error) {
	var page struct{ Items []struct{ Instances int } }
	if err := n.Get(r.ctx, "/services?q=bulk-", &page); err != nil {
		return 0, err
	}
	missing := r.bulk
	for _, service := range page.Items {
		missing -= service.Instances
	}
	return max(0, missing), nil
}
