package schedule

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/internal/backup/target"
)

// Target keeps backups by name.
type Target interface {
	// Put stores the size bytes that write writes, whole or not at all.
	Put(ctx context.Context, name string, size int64, write func(io.Writer) error) error
	List(ctx context.Context) ([]string, error)
	Delete(ctx context.Context, name string) error
}

// Settings are what an operator sets. Without Dir and S3URL no backups are scheduled.
type Settings struct {
	Dir   string
	S3URL string
	// Interval is the time between two backups, at least a second.
	Interval time.Duration
	// Keep is how many backups of this cluster each target keeps, at least 1.
	Keep int
	// S3Addressing is as for target.NewS3.
	S3Addressing string
}

// DefaultSettings keep hourly backups of two days, once they have a target.
func DefaultSettings() Settings { return Settings{Interval: time.Hour, Keep: 48, S3Addressing: "auto"} }

// Validate reports all settings that cannot work, by their flags. It touches no target.
func (s Settings) Validate() error {
	_, err := s.Targets()
	if s.Interval < time.Second {
		err = errors.Join(err, fmt.Errorf("--backup-interval %s: must be at least 1s", s.Interval))
	}
	if s.Keep < 1 {
		err = errors.Join(err, fmt.Errorf("--backup-keep %d: must be at least 1", s.Keep))
	}
	return err
}

// Targets are the targets that are set, by their label in metrics and logs.
func (s Settings) Targets() (map[string]Target, error) {
	targets := make(map[string]Target)
	if s.Dir != "" {
		targets["dir"] = target.Dir(s.Dir)
	}
	if s.S3URL != "" {
		s3, err := target.NewS3(s.S3URL, s.S3Addressing)
		if err != nil {
			return nil, fmt.Errorf("--backup-s3-url: %w", err)
		}
		targets["s3"] = s3
	}
	return targets, nil
}
