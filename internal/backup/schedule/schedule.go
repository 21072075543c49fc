// Package schedule has the leader take backups at intervals and remove the oldest. The names
// in a target say when the next one is due, so elections and restarts do not postpone it.
package schedule

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"filippo.io/age"
	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	timeLayout = "20060102T150405Z"
	// retryPause follows a failure, unless the interval is shorter.
	retryPause = time.Minute
	// roundTimeout bounds the work for one backup.
	roundTimeout = 15 * time.Minute
	// closeWait bounds how long a node that stops waits for a cancelled round.
	closeWait = time.Second
)

// Options make a Scheduler. All but Metrics and Recipients are required.
type Options struct {
	Settings
	Take func(context.Context) (*archive.Backup, error)
	// ClusterID is empty until the cluster has one.
	ClusterID func() string
	Log       hclog.Logger
	Metrics   prometheus.Registerer
	// Recipients, X25519 or hybrid ones, make the backups age files whose names end in .age.
	Recipients []age.Recipient
}

// Scheduler takes the scheduled backups.
type Scheduler struct {
	opts     Options
	targets  map[string]Target
	workers  map[string]worker // by the labels of targets
	newest   *prometheus.GaugeVec
	size     *prometheus.GaugeVec
	failures *prometheus.CounterVec
}

// New makes a Scheduler of valid settings.
func New(o Options) (*Scheduler, error) {
	targets, err := o.Targets()
	if err != nil {
		return nil, err
	}
	if _, err := agefile.Recipients(o.Recipients).Size(0); err != nil {
		return nil, fmt.Errorf("recipients of backups: %w", err)
	}
	metrics, labels := promauto.With(o.Metrics), []string{"target"}
	s := &Scheduler{
		opts: o, targets: targets, workers: make(map[string]worker),
		newest: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "rollcall_backup_last_success_timestamp_seconds",
			Help: "Time of the newest scheduled backup that this node saw as the leader, 0 for none.",
		}, labels),
		size: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "rollcall_backup_size_bytes", Help: "Size of the last scheduled backup that this node took.",
		}, labels),
		failures: metrics.NewCounterVec(prometheus.CounterOpts{
			Name: "rollcall_backup_failures_total", Help: "Scheduled backups, or removals of old ones, that failed.",
		}, labels),
	}
	for label := range targets { // alerts need the series before the first event
		s.newest.WithLabelValues(label)
		s.failures.WithLabelValues(label)
		s.workers[label] = newWorker()
	}
	return s, nil
}

// Lead takes backups until ctx ends, and then returns at once, also if a target hangs.
// A target that fails does not hold up the other.
func (s *Scheduler) Lead(ctx context.Context) {
	var group sync.WaitGroup
	for label, t := range s.targets {
		group.Go(func() {
			for {
				pause, err := s.boundedRound(ctx, label, t)
				if err != nil && ctx.Err() == nil {
					pause = min(retryPause, s.opts.Interval)
					s.failures.WithLabelValues(label).Inc()
					s.opts.Log.Error("scheduled backup failed", "target", label, "err", err, "retry_in", pause)
				}
				if ctx.Err() != nil || !clock.Sleep(ctx, pause) {
					return
				}
			}
		})
	}
	group.Wait()
}

// Close waits up to a second for the rounds that Lead has left behind. One that hangs in its
// target ends with the process.
func (s *Scheduler) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), closeWait)
	defer cancel()
	for label, w := range s.workers {
		if !w.wait(ctx) {
			s.opts.Log.Warn("stopping while a backup target does not respond", "target", label)
		}
	}
}

func (s *Scheduler) boundedRound(ctx context.Context, label string, t Target) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	return s.workers[label].run(ctx, func(ctx context.Context) (time.Duration, error) { return s.round(ctx, label, t) })
}

// round takes a backup if one is due, and returns the time until the next.
func (s *Scheduler) round(ctx context.Context, label string, t Target) (time.Duration, error) {
	cluster := s.opts.ClusterID()
	if cluster == "" {
		return time.Second, nil
	}
	names, err := t.List(ctx)
	if err != nil {
		return 0, fmt.Errorf("list backups: %w", err)
	}
	prefix, now := "rollcall-"+cluster+"-", time.Now()
	have := inventoryOf(names, prefix, now)
	if len(have.backups) > 0 {
		s.newest.WithLabelValues(label).Set(float64(have.newest.Unix()))
		if left := s.opts.Interval - now.Sub(have.newest); left > 0 {
			return left, nil
		}
	}
	if err := ctx.Err(); err != nil { // a directory's List may return long after the term
		return 0, err
	}
	if err := s.save(ctx, label, t, prefix+now.UTC().Format(timeLayout)+archive.Extension); err != nil {
		return 0, err
	}
	s.newest.WithLabelValues(label).Set(float64(now.Unix()))
	surplus := max(0, len(have.backups)+1-s.opts.Keep)
	for _, name := range slices.Concat(have.partial, have.backups[:surplus]) {
		err = errors.Join(err, t.Delete(ctx, name))
	}
	return s.opts.Interval - time.Since(now), err
}

func (s *Scheduler) save(ctx context.Context, label string, t Target, name string) error {
	b, err := s.opts.Take(ctx)
	if err != nil {
		return fmt.Errorf("take a backup: %w", err)
	}
	recipients := agefile.Recipients(s.opts.Recipients)
	if len(recipients) > 0 {
		name += agefile.Extension
	}
	size, err := recipients.Size(b.Size())
	if err != nil {
		return fmt.Errorf("encrypt %s: %w", name, err)
	}
	if err := t.Put(ctx, name, size, func(w io.Writer) error { return recipients.Encrypt(w, b.Write) }); err != nil {
		return fmt.Errorf("store %s: %w", name, err)
	}
	s.size.WithLabelValues(label).Set(float64(size))
	s.opts.Log.Info("backup saved", "target", label, "name", name, "bytes", size, "instances", b.Manifest.Instances)
	return nil
}

// inventory is what a target holds of one cluster.
type inventory struct {
	backups []string // oldest first
	newest  time.Time
	partial []string // left by a crash
}

// inventoryOf ignores other clusters, so the empty backups of a wiped cluster never push out
// those of the lost one. It ignores the future, so a clock that was wrong stops no backups.
// Plain and encrypted files are one series.
func inventoryOf(names []string, prefix string, now time.Time) (have inventory) {
	slices.Sort(names)
	for _, name := range names {
		rest, ours := strings.CutPrefix(name, prefix)
		taken, err := time.Parse(timeLayout+archive.Extension, strings.TrimSuffix(rest, agefile.Extension))
		switch {
		case ours && strings.HasSuffix(name, atomicfile.Partial):
			have.partial = append(have.partial, name)
		case ours && err == nil && !taken.After(now):
			have.backups, have.newest = append(have.backups, name), taken
		}
	}
	return have
}
