package schedule

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
)

// rig is a Scheduler that keeps two hourly backups. Its clock starts on 2000-01-01.
type rig struct {
	*Scheduler
	t       *testing.T
	failure error
}

func inRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t}
		var err error
		r.Scheduler, err = New(Options{
			Settings:  Settings{Dir: t.TempDir(), Interval: time.Hour, Keep: 2},
			ClusterID: func() string { return "c1" }, Log: hclog.NewNullLogger(),
			Take: func(context.Context) (*archive.Backup, error) {
				b, err := archive.New(state.New().Capture(), "n1", "", time.Now())
				return b, errors.Join(err, r.failure)
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		test(r)
	})
}

func (r *rig) lead(d time.Duration) {
	ctx, cancel := context.WithTimeout(r.t.Context(), d)
	defer cancel()
	r.Lead(ctx)
}

func (r *rig) expect(want ...string) {
	r.t.Helper()
	slices.Sort(want)
	if got, err := r.targets["dir"].List(r.t.Context()); !slices.Equal(got, want) {
		r.t.Errorf("the directory holds %v (%v), want %v", got, err, want)
	}
}

func at(hour int) string { return fmt.Sprintf("rollcall-c1-20000101T%02d0000Z.rcbak", hour) }

func TestSchedule_ElectionsNeitherPostponeNorAddBackups(t *testing.T) {
	inRig(t, func(r *rig) {
		for range 28 {
			r.lead(7 * time.Minute)
		}
		r.expect(at(2), at(3))
		want := time.Now().Truncate(time.Hour).Unix()
		if got := int64(testutil.ToFloat64(r.newest)); got != want {
			r.t.Errorf("last success at %d, want %d", got, want)
		}
	})
}

func TestSchedule_RetentionSparesOtherClustersAndTheFuture(t *testing.T) {
	inRig(t, func(r *rig) {
		spared := []string{"rollcall-lost-19990101T000000Z.rcbak", "rollcall-c1-keep.rcbak", at(23)}
		for _, name := range append(spared, at(0)+".123.partial") {
			if err := os.WriteFile(filepath.Join(r.opts.Dir, name), nil, 0o600); err != nil {
				r.t.Fatal(err)
			}
		}
		r.lead(150 * time.Minute)
		r.expect(append(spared, at(1), at(2))...)
	})
}

func TestSchedule_FailuresAreCountedRetriedAndRemoveNothing(t *testing.T) {
	inRig(t, func(r *rig) {
		r.lead(119 * time.Minute)
		r.failure = errors.New("no leader")
		r.lead(3*time.Minute + time.Second)
		r.expect(at(0), at(1))
		if got := testutil.ToFloat64(r.failures); got != 3 {
			r.t.Errorf("%v failures, want 3", got)
		}
	})
}

func TestSettings_ErrorsNameTheFlagAndNoPassword(t *testing.T) {
	for _, address := range []string{"s3://bucket", "https://host", "https://key:hunter2@host/bucket", "https://k:hunter2@%"} {
		text := Settings{S3URL: address}.Validate().Error()
		for _, flag := range []string{"--backup-s3-url", "--backup-interval 0s", "--backup-keep 0"} {
			if !strings.Contains(text, flag) || strings.Contains(text, "hunter2") {
				t.Errorf("%s: %q, want %s", address, text, flag)
			}
		}
	}
}
