package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// This needs the real binary: under the race detector an entry of 4 MiB uses up much of the write timeout.
func TestConfigsApply_IsOneEntryUpToFourMiBAndSaysWhenItSplits(t *testing.T) {
	c, dir := nodes.Start(t, binary, 3, unhurried...), t.TempDir()
	leader := c.Leader()
	configs := func(args ...string) string {
		t.Helper()
		code, out := c.Run(time.Minute, append([]string{"configs", "--addr", leader.HTTP}, args...)...)
		if code != 0 {
			t.Fatalf("configs %v: exit code %d: %s", args, code, out)
		}
		return out
	}
	apply := func(files int, char string) string {
		t.Helper()
		for i := range files {
			if err := os.WriteFile(filepath.Join(dir, fmt.Sprint("f", i)), []byte(strings.Repeat(char, 1<<20)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return configs("apply", dir, "--yes")
	}
	c.Until("the configuration service", func() bool {
		code, _ := c.Run(time.Minute, "configs", "--addr", leader.HTTP)
		return code == 0
	})

	apply(4, "<") // JSON spells each of these bytes as six
	var listed []apiv1.ConfigSummary
	if err := json.Unmarshal([]byte(configs("-o", "json")), &listed); err != nil || len(listed) != 4 || listed[0].Formal.Time != listed[3].Formal.Time {
		t.Errorf("4 MiB were not one entry: %+v %v", listed, err)
	}
	before := lastIndex(t, leader)
	out := apply(6, "y")
	for _, part := range []string{"not all or nothing", "3 of 6 changes applied", "Applied 6"} {
		if !strings.Contains(out, part) {
			t.Errorf("no %q in: %s", part, out)
		}
	}
	if grown := lastIndex(t, leader) - before; grown < 6 {
		t.Errorf("the log grew by %v entries", grown)
	}
}
