package configs

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

// writeMany writes the files DIR/appN.yaml, each with a text of its own.
func (f *fleet) writeMany(dir string, n int) {
	for i := range n {
		f.write(fmt.Sprintf("%s/app%d.yaml", dir, i), fmt.Sprintf("%s: %d\n", dir, i))
	}
}

func TestManyConfigurations_TakeFewRequests(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		const n = 100
		var requests atomic.Int64
		var refusesExports atomic.Bool
		at := f.through(func(w http.ResponseWriter, r *http.Request) bool {
			requests.Add(1)
			refused := refusesExports.Load() && r.URL.Path == "/api/v1/configs/export"
			if refused {
				w.WriteHeader(http.StatusRequestEntityTooLarge)
			}
			return refused
		})
		f.writeMany("old", n)
		f.writeMany("new", n)
		f.Must("configs apply $DIR/old -n a --yes")
		f.Must("configs apply $DIR/new -n b --yes")
		const diff = "configs diff -n a --to-namespace b"
		for _, c := range []struct {
			line string
			code int
			says string
		}{
			{diff, cli.ExitDiffers, "-old: 77\n+new: 77\n"},
			{"configs apply $DIR/new -n a --diff --dry-run", 0, "-old: 77\n+new: 77\n"},
			{"configs apply $DIR/old -n a --yes --wait", 0, "No client listens"},
		} {
			requests.Store(0)
			f.prints(c.line+at, c.code, c.says)
			if got := requests.Load(); got > n/2 {
				t.Errorf("%s: %d requests for %d configurations", c.line, got, n)
			}
		}
		batched := f.Exec(diff + at).Stdout
		refusesExports.Store(true)
		if single := f.Exec(diff + at).Stdout; single != batched || strings.Count(single, "\n+new: ") != n {
			t.Errorf("by export:\n%s\none by one:\n%s", batched, single)
		}
	})
}

func TestWait_JudgesEveryStepAlthoughASilentMemberSlowsTheNode(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		f.startSome(1, java)
		f.writeMany("many", 46)
		f.write("many/orders.yaml", "v: 2") // the last of its share
		f.Must("configs apply $DIR/many --yes")
		for _, m := range f.nodes[1:] {
			if m != f.cluster.Leader() {
				f.cluster.Isolate(m, cluster.Fault{Drop: true})
				break
			}
		}
		f.prints("configs apply $DIR/many --yes --wait-timeout 1s", cli.ExitDiffers, "does not respond", "and 27 more")
		time.Sleep(2 * time.Minute)
		f.prints("configs apply $DIR/many --yes --wait", 0, "1 of 1 listener up to date")
	})
}
