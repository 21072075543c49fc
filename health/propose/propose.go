// Package propose brings what a leader decides into the log of its term, and settles what
// became of it. It starts no goroutine.
package propose

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	proposeTimeout = 5 * time.Second
	verifyTimeout  = time.Second
	barrierRetry   = 500 * time.Millisecond
)

// Log is the way to the replicated log.
type Log interface {
	// VerifyLeader proves by a majority that this node leads. It blocks for a round trip.
	VerifyLeader(ctx context.Context) error
	// ProposeAsLeader takes a command only if this node leads in that term; it returns
	// once the command is applied here. Commands are appended in the order of the calls.
	ProposeAsLeader(ctx context.Context, term uint64, c command.Command) (command.Result, error)
}

// Proposer proposes in one term. Safe for concurrent use.
type Proposer struct {
	log     Log
	term    uint64
	logger  hclog.Logger
	unknown func()
}

// New makes a Proposer for a term; unknown is called for each proposal whose outcome is not
// known at first.
func New(log Log, term uint64, logger hclog.Logger, unknown func()) *Proposer {
	return &Proposer{log: log, term: term, logger: logger, unknown: unknown}
}

// Propose brings a command into the log in this term and returns when its outcome is
// settled: applied here, or certainly never to be applied. Where the outcome is unknown
// at first it waits until a later command of this term is applied: the log keeps their
// order, so the first one is decided then. The error is nil when the command was
// proposed; it is ctx's when the term ended with the outcome open, which Settled tells.
func (p *Proposer) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	res, err := p.Once(ctx, c)
	if err == nil || Settled(err) {
		return res, err
	}
	p.unknown()
	p.logger.Warn("outcome of a proposal unknown, waiting", "term", p.term, "err", err)
	for {
		if !clock.Sleep(ctx, barrierRetry) {
			return res, context.Cause(ctx)
		}
		if _, err := p.Once(ctx, command.NoOp{}); err == nil {
			return res, nil
		}
	}
}

// Once proposes a command and returns what is known within five seconds.
func (p *Proposer) Once(ctx context.Context, c command.Command) (command.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	return p.log.ProposeAsLeader(ctx, p.term, c)
}

// Verify proves within a second that this node still leads. It comes after the collecting
// and before the claiming of what is proposed.
func (p *Proposer) Verify(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	return p.log.VerifyLeader(ctx)
}

// Settled tells whether a failed proposal certainly has no effect: every error in the
// registry's words but ErrUncertain says so.
func Settled(err error) bool {
	var e *registry.Error
	return errors.As(err, &e) && e.Code != registry.CodeUncertain
}
