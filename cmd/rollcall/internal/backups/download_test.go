package backups

import (
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestRestore_DownloadsOnceUnlessSomethingIsWrittenAndShowsProgress(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Members()[0]
		s := clitest.New(t, commands)
		node, err := url.Parse(m.HTTP)
		if err != nil {
			t.Fatal(err)
		}
		forward := clitest.Relay(node)
		forward.Transport = memnet.Client().Transport
		var passes atomic.Int64
		var writes atomic.Bool
		proxy := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/v1/backup/restore" {
				time.Sleep(6 * time.Second)
			} else if strings.HasPrefix(r.URL.Path, "/api/v1/backup") {
				passes.Add(1)
			} else if passes.Load() == 1 && writes.Swap(false) {
				m.MustRegister("late", "127.0.0.9", 80, "ephemeral=false")
			}
			forward.ServeHTTP(w, r)
		}))
		defer proxy.Close()
		t.Setenv("ROLLCALL_ADDR", proxy.URL)
		t.Setenv("ROLLCALL_TIMEOUT", "1m")
		s.Must("backup save $DIR/empty")
		for undo, want := range map[string]int64{"$DIR/1 --yes": 1, "$DIR/2 --yes": 2} {
			m.MustRegister("orders", "127.0.0.9", 80, "ephemeral=false")
			passes.Store(0)
			writes.Store(want == 2)
			r := s.Exec("backup restore $DIR/empty -o json --undo-file " + undo)
			if r.Code != 0 || passes.Load() != want {
				t.Errorf("%s: %d passes over the state, want %d: %+v", undo, passes.Load(), want, r)
			}
			if !strings.Contains(r.Stderr, " ... 5s\n") || strings.Contains(r.Stdout, " ... ") {
				t.Errorf("%s: the progress is not on standard error alone: %+v", undo, r)
			}
			holds := map[int64]string{1: "1 instance in 1 service", 2: "2 instances in 2 services"}[want]
			if saved := s.Exec("backup verify " + strings.Fields(undo)[0]); !strings.Contains(saved.Stdout, holds) {
				t.Errorf("%s: %+v", undo, saved)
			}
		}
	})
}
