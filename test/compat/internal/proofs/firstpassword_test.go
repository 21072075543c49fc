package proofs

import (
	"regexp"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

var firstPasswordLine = regexp.MustCompile(`shown only this once: (\S+)`)

// awaitFirstPassword returns the password of admin that a cluster prints when it starts without a password file.
func awaitFirstPassword(t *testing.T, c *cluster.Cluster) string {
	t.Helper()
	var found []string
	must(t, cluster.Poll(time.Minute, "no node has printed the first password", func() bool {
		found = firstPasswordLine.FindStringSubmatch(c.Logs(10_000))
		return found != nil
	}))
	return found[1]
}
