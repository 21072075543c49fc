package diagnose

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestDoctor_WarnsWhileConfigurationsHaveNoScheduledBackup(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var backups string
		s, c := clitest.Live(t, Commands, func(o *server.Options) {
			o.HTTPAddr = "127.0.0." + strings.TrimPrefix(o.NodeID, "n") + ":8848" // which a restart keeps
			o.Backup.Dir = backups
		})
		wantNoWarning := func(when string) {
			if report := s.Until("doctor", clitest.Succeeds).Stdout; strings.Contains(report, "no scheduled backup") {
				t.Errorf("a warning %s:\n%s", when, report)
			}
		}
		wantNoWarning("without configurations")

		got, err := c.Leader().Call(http.MethodPost, "/nacos/v1/cs/configs?dataId=a&group=g&content=text", "")
		if err != nil || got.Status != http.StatusOK {
			t.Fatal(got, err)
		}
		says(t, s.Must("doctor"), "backups - warn", "no scheduled backup", "--backup-dir")

		backups = t.TempDir()
		for _, m := range c.Members() {
			m.Stop()
			m.Start()
		}
		wantNoWarning("with --backup-dir")
	})
}
