package audit

import (
	"io"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t *testing.T, path string, errorsTo io.Writer) *Log {
	t.Helper()
	stopped := func() time.Time { return time.Unix(1e9, 0) }
	l, err := Open(Options{Path: path, MaxMiB: 1, Keep: 1}, "n1", stopped,
		hclog.New(&hclog.LoggerOptions{Output: errorsTo}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func TestLog_RotatesAndBoundsMemory(t *testing.T) {
	dir := t.TempDir()
	l := open(t, filepath.Join(dir, "audit.log"), io.Discard)
	for range 45 {
		l.write(apiv1.AuditRecord{New: strings.Repeat("x", 100_000)})
	}
	wait.Until(t, "the file and one rotated file", func() bool { files, _ := os.ReadDir(dir); return len(files) == 2 })
	if info, err := os.Stat(filepath.Join(dir, "audit.log")); err != nil || info.Size() > 1<<20 || info.Mode() != 0o600 {
		t.Errorf("audit.log: %v, %v", info, err)
	}
	recent := newest(t, l, Search{Limit: 100})
	if len(recent) != 20 {
		t.Fatalf("%d records in memory, want the 20 that fit", len(recent))
	}
	if older := newest(t, l, Search{Limit: 100, Before: position(recent[0])}); len(older) != 19 {
		t.Errorf("a cursor among records of one instant leaves %d, want 19", len(older))
	}
}

func TestLog_TornLineCostsNoOtherRecord(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	if err := os.WriteFile(path, []byte(`{"time":"2001-01-01T00:00:00Z","action":"before"}`+"\n"+`{"action":"to`), 0o600); err != nil {
		t.Fatal(err)
	}
	open(t, path, io.Discard).write(apiv1.AuditRecord{Action: "after"})
	got := newest(t, open(t, path, io.Discard), Search{Limit: 10})
	if len(got) != 2 || got[0].Action != "after" || got[1].Action != "before" {
		t.Errorf("after a restart: %+v", got)
	}
}

func TestLog_UnwritableRecordGoesToTheNodeLog(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "audit")
	var logged strings.Builder
	l := open(t, filepath.Join(dir, "audit.log"), &logged)
	if err := os.WriteFile(dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	l.write(apiv1.AuditRecord{Action: "switch.set"})
	if !strings.Contains(logged.String(), "switch.set") {
		t.Errorf("logged %q", logged.String())
	}
}

func TestRecord_LostLeadershipIsNoRefusal(t *testing.T) {
	w := Recorder{Log: open(t, filepath.Join(t.TempDir(), "audit.log"), io.Discard)}
	for err, want := range map[error]string{registry.ErrUncertain: "unknown", registry.ErrNoLeader: "refused", nil: "ok"} {
		w.Record(t.Context(), "member.remove", "n2", nil, nil, err)
		if got := newest(t, w.Log, Search{Limit: 1})[0].Outcome; got != want {
			t.Errorf("%v: %s, want %s", err, got, want)
		}
	}
}

func TestLog_FloodOfLoginsIsBoundedAndDisplacesNoChange(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	l := open(t, path, io.Discard)
	login := func(address int, outcome string) {
		from := apiv1.Origin{Address: strconv.Itoa(address)}
		l.write(apiv1.AuditRecord{Action: ActionLogin, Origin: from, Outcome: outcome})
	}
	logins := Search{Filter: Filter{Action: "auth"}, Limit: 10_000}
	l.write(apiv1.AuditRecord{Action: "switch.set"})
	for range 1000 {
		login(0, "refused")
	}
	if got := len(newest(t, l, logins)); got != perAddressMinute {
		t.Errorf("%d records of one address, want %d", got, perAddressMinute)
	}
	for address := range 1000 {
		login(address, "refused")
	}
	login(0, "ok")
	later := l.now().Add(time.Minute)
	l.now = func() time.Time { return later }
	login(0, "refused")

	got := newest(t, open(t, path, io.Discard), logins)
	var skipped uint64
	for _, r := range got {
		skipped += r.Skipped
	}
	if len(got) != perMinute+2 || skipped != 2000-perMinute || got[1].Outcome != "ok" {
		t.Errorf("%d records, %d skipped, the newest %+v", len(got), skipped, got[:2])
	}
	if changes, err := os.ReadFile(path); err != nil || strings.Count(string(changes), "\n") != 1 {
		t.Errorf("the file of changes: %s, %v", changes, err)
	}
}

func TestLog_EscapesWhatATerminalWouldInterpret(t *testing.T) {
	const reason = "订单\u009b31m\u202e\x7f\U000e0001"
	path := filepath.Join(t.TempDir(), "audit.log")
	open(t, path, io.Discard).write(apiv1.AuditRecord{Reason: reason})
	if line, _ := os.ReadFile(path); !strings.Contains(string(line), `订单\u009b31m\u202e\u007f\udb40\udc01`) {
		t.Errorf("the file has %q", line)
	}
	if got := newest(t, open(t, path, io.Discard), Search{Limit: 1}); len(got) != 1 || got[0].Reason != reason {
		t.Errorf("read back as %+v", got)
	}
}

// newest is the first page of a search.
func newest(t *testing.T, l *Log, s Search) []apiv1.AuditRecord {
	t.Helper()
	s.Bytes = math.MaxInt
	found, err := l.Search(t.Context(), s, nil)
	if err != nil {
		t.Fatal(err)
	}
	return found.Records
}
