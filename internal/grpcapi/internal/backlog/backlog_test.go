package backlog

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

type resumedAt time.Time

func (r resumedAt) Resumed() time.Time { return time.Time(r) }

// call is a write whose handler starts some milliseconds after the pause.
type call struct {
	name      string // that of a registration begins with R
	handled   time.Duration
	key       Key
	abandoned bool
	fails     error // what running it returns
	want      error
}

func TestDo_TheWriteThatWasSentLastCounts(t *testing.T) {
	full := errors.New("quota exceeded")
	persistent := Key{Persistent: registry.Address{Port: 1}}
	for _, row := range []struct {
		name string
		sent []call
		ran  string
	}{
		{"a deregistration follows", []call{{name: "R"}, {name: "D", handled: 100}}, "D@100ms"},
		{"and is handled first", []call{{name: "R", handled: 1}, {name: "D"}}, "D@0s"},
		{"a registration follows", []call{{name: "D"}, {name: "R", handled: 1}}, "D@0s R@500ms"},
		{"and is handled first", []call{{name: "D", handled: 1}, {name: "R"}}, "D@1ms R@500ms"},
		{"and has run", []call{{name: "D", handled: 600}, {name: "R"}}, "R@500ms"},
		{"and is abandoned", []call{{name: "D", handled: 1}, {name: "R", abandoned: true, want: registry.ErrTimeout}}, "D@1ms"},
		{"two registrations", []call{{name: "R1", handled: 1}, {name: "R2"}}, "R2@500ms"},
		{"the second is refused", []call{{name: "R1", want: full}, {name: "R2", fails: full, want: full}}, "R2@500ms"},
		{"another key", []call{{name: "R"}, {name: "D", key: persistent}}, "D@0s R@500ms"},
		{"after the backlog", []call{{name: "R", handled: 700}}, "R@700ms"},
		{"long after the pause", []call{{name: "R1", handled: 6001}, {name: "R2", handled: 6000}}, "R2@6s R1@6.001s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var (
				calls sync.WaitGroup
				mu    sync.Mutex
				ran   []string
			)
			resumed := time.Now()
			b := New(resumedAt(resumed))
			for _, c := range row.sent {
				ctx, cancel := context.WithCancel(b.Arrive(t.Context()))
				if c.abandoned {
					time.AfterFunc(100*time.Millisecond, cancel)
				}
				calls.Go(func() {
					defer cancel()
					time.Sleep(c.handled * time.Millisecond)
					err := b.Do(ctx, c.key, c.name[0] == 'R', func() error {
						mu.Lock()
						defer mu.Unlock()
						ran = append(ran, fmt.Sprint(c.name, "@", time.Since(resumed)))
						return c.fails
					})
					if !errors.Is(err, c.want) {
						t.Errorf("%s: %s returns %v, want %v", row.name, c.name, err, c.want)
					}
				})
			}
			calls.Wait()
			if got := strings.Join(ran, " "); got != row.ran {
				t.Errorf("%s: ran %q, want %q", row.name, got, row.ran)
			}
			time.Sleep(orderTime)
			if err := b.Do(t.Context(), Key{}, true, func() error { return nil }); err != nil || b.writes.Load() != nil {
				t.Errorf("%s: afterwards: %v, writes kept: %v", row.name, err, b.writes.Load() != nil)
			}
		})
	}
}
