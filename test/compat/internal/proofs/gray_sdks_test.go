package proofs

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// grayTries is how many configurations each SDK listens to. Each chooses it as the canary with a chance of one half.
const grayTries = 12

// sdksAsCanaries makes each SDK but Go 1.x the canary of a configuration to which a Java application listens too.
// It alone gets the text, passes `promote`, and fails that once it is killed.
func (c *grayCluster) sdksAsCanaries(t *testing.T) {
	var dataIDs []string
	for i := range grayTries {
		dataID := fmt.Sprint("try-", i)
		dataIDs = append(dataIDs, dataID)
		c.developer.withInput("formal;").must(t, "configs set COMPAT/"+dataID+" -f - -n prod")
	}
	other := newGrayReplica(t, "127.0.10.1", c.Nodes[0])
	other.startListener(t, "java-2", dataIDs...)

	for i, sdk := range allSDKs {
		t.Run(sdk+" alone takes the beta of a share, and is missed once it is killed", func(t *testing.T) {
			canary := newGrayReplica(t, fmt.Sprint("127.0.10.", i+2), c.Nodes[1])
			canary.startListener(t, sdk, dataIDs...)
			text := "for " + sdk + ";"
			key := c.keyThatSpares(t, other, dataIDs, text)
			c.developer.withInput(text).must(t, grayToHalf(key))
			time.Sleep(grayPause)
			if !strings.Contains(canary.holds(), text) || strings.Contains(other.holds(), text) {
				t.Fatalf("it holds %q, and the other application %q", canary.holds(), other.holds())
			}

			promote := "configs promote " + key + " -n prod"
			c.developer.run(t, promote+" --dry-run").want(t, 0, "cached by 1 listener")
			canary.kill()
			time.Sleep(grayPause)
			c.developer.run(t, promote).want(t, grayExitStopped, "does not listen any more")
			c.developer.must(t, "configs delete "+key+" --gray beta --yes -n prod")
		})
	}
}

func grayToHalf(key string) string {
	return "configs set " + key + " -f - -n prod --gray-share 50% --wait"
}

// keyThatSpares finds a configuration with two listeners whose share leaves out the other. The choice goes by a hash.
func (c *grayCluster) keyThatSpares(t *testing.T, other *grayReplica, dataIDs []string, text string) string {
	for _, dataID := range dataIDs {
		key := "COMPAT/" + dataID
		c.awaitListeners(t, key, 2)
		plan := c.developer.withInput(text).must(t, grayToHalf(key)+" --dry-run -o json")
		if !strings.Contains(plan, `"`+other.ip+`"`) {
			return key
		}
	}
	t.Fatal("no share has chosen the SDK")
	return ""
}
