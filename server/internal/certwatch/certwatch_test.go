package certwatch

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

func TestRun_LogsOnceWithoutAnyHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := pki.Dir(t.TempDir())
		if err := dir.Init([]string{"n1"}, nil, -time.Minute); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		w := New(hclog.New(&hclog.LoggerOptions{Output: &log}))
		files := w.Add(HTTP, ":8848", tlsconf.Files{Cert: dir.Cert("n1"), Key: dir.Key("n1")})
		refusals := 0
		if _, err := tlsconf.Load(files, func(error) { refusals++ }); err != nil {
			t.Fatal(err)
		}
		// Each step renews the certificate and watches for five seconds.
		for i, step := range []struct {
			validity         time.Duration
			logged, refusals int
		}{{-time.Minute, 1, 0}, {time.Hour, 2, 0}, {-time.Minute, 2, 1}} {
			if err := dir.Renew([]string{"n1"}, nil, step.validity); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 5250*time.Millisecond)
			err := w.Run(ctx)
			cancel()
			if logged := strings.Count(log.String(), "it expired at"); err != nil || logged != step.logged || refusals != step.refusals {
				t.Errorf("step %d: %v, %d refusals, log:\n%s", i, err, refusals, log.String())
			}
		}
	})
}
