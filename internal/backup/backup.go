// Package backup takes backups of a running cluster and restores them, through any node.
// Package archive is the file, schedule takes backups at intervals, target keeps them.
// "Restores" in fsm/DESIGN.md explains the design.
package backup

import (
	"context"
	"io"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/backup/internal/standby"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// State is this node's replicated state.
type State interface {
	standby.Live
	Configs() *config.View
	Capture() *state.Capture
	WaitApplied(ctx context.Context, index uint64) error
}

// Cluster is what backups need of Raft.
type Cluster interface {
	ID() string
	ReadIndex(ctx context.Context) (uint64, error)
	Propose(ctx context.Context, cmd command.Command) (command.Result, error)
}

// Options make a Service. All are required.
type Options struct {
	State   State
	Cluster Cluster
	// Memory is what a restore must fit.
	Memory Memory
	// Dir holds the files of a restore in progress. The Service owns and empties it.
	Dir     string
	Version string
	Now     func() time.Time
	Log     hclog.Logger
}

// Service is one node's part in backups and restores. It is safe for concurrent use and
// runs nothing in the background.
type Service struct {
	opts  Options
	spool spool
}

// New makes a Service and removes what an interrupted restore left in o.Dir.
func New(o Options) *Service {
	s := &Service{opts: o, spool: spool{dir: o.Dir, log: o.Log}}
	s.spool.clear()
	return s
}

// catchUpTimeout bounds the wait for a leader's read index.
const catchUpTimeout = 10 * time.Second

// Take captures a backup that holds every write acknowledged before the call. It needs a leader.
func (s *Service) Take(ctx context.Context) (*archive.Backup, error) {
	if err := s.opts.catchUp(ctx); err != nil {
		return nil, err
	}
	return s.capture()
}

// Manifest describes a backup of what this node has applied. It passes over the whole state.
func (s *Service) Manifest() (archive.Manifest, error) {
	b, err := s.capture()
	if err != nil {
		return archive.Manifest{}, err
	}
	return b.Manifest, nil
}

// Save writes a backup of what this node has applied to what open returns for its size in bytes.
func (s *Service) Save(open func(size int64) io.Writer) error {
	b, err := s.capture()
	if err != nil {
		return err
	}
	return b.Write(open(b.Size()))
}

func (s *Service) capture() (*archive.Backup, error) {
	return archive.New(s.opts.State.Capture(), s.opts.Cluster.ID(), s.opts.Version, s.opts.Now())
}

func (o Options) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	index, err := o.Cluster.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return o.State.WaitApplied(ctx, index)
}
