package proofs

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	// grayPatience bounds each wait. No check is about speed.
	grayPatience = 3 * time.Minute
	// grayPause gives a text that is on its way the time to arrive where it must not.
	grayPause = 5 * time.Second

	grayDBPassword = "only-for-applications"

	grayExitDenied  = 4
	grayExitStopped = 7
)

// A gray share reaches exactly its canaries, and a lost canary stops the release. A developer runs the commands of
// docs/guide/configs.md, and the test judges by what the applications hold.
func TestGray(t *testing.T) {
	install(t, allSDKs)
	install(t, []string{"spring-cloud"})
	c := startGrayCluster(t)
	t.Run("pipeline", c.pipeline)
	t.Run("sdks", c.sdksAsCanaries)
}

// grayCluster has the guide's accounts, and its group of passwords that only applications may read.
type grayCluster struct {
	*cluster.Cluster
	developer shell
}

func startGrayCluster(t *testing.T) *grayCluster {
	c := startCluster(t, append(accountFlags(t, password), "--election-timeout", "3s")...)
	// Commands keep their default timeout, as in a pipeline.
	anybody := shell{dir: c.Dir, env: []string{"HOME=" + c.Dir, "ROLLCALL_ADDR=" + c.Servers()}}
	admin := anybody.as("admin", password)
	secrets := "db:\n  password: " + grayDBPassword + "\n"
	admin.withInput(secrets).until(t, grayPatience, "configs set SECRETS/orders-db.yaml -f - -n prod")
	for _, line := range []string{
		"accounts create orders",
		"accounts bind orders shop",
		"accounts grant shop prod:*:naming/* rw",
		"accounts grant shop prod:COMPAT:config/* r",
		"accounts grant shop prod:SECRETS:config/orders-* r",
		"accounts create alice",
		"accounts bind alice developers",
		"accounts grant developers prod:COMPAT:config/* rw",
		"accounts grant developers prod:*:naming/* r",
	} {
		admin.withInput(password).must(t, line)
	}
	return &grayCluster{Cluster: c, developer: anybody.as("alice", password)}
}

// awaitListeners waits until that many listeners of a configuration are current.
func (c *grayCluster) awaitListeners(t *testing.T, key string, count int) {
	t.Helper()
	eventually(t, grayPatience, func() error {
		time.Sleep(time.Second)
		listing := c.developer.run(t, "configs listeners -n prod "+key)
		output := listing.stdout + listing.stderr
		if !strings.Contains(output, fmt.Sprintf("\n%d of %[1]d listener", count)) {
			return fmt.Errorf("%s does not have %d listeners:\n%s", key, count, output)
		}
		return nil
	})
}
