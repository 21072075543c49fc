package bootstrap

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/raftnode/identity"
)

// pollCluster is how often it is looked for the cluster's id until it is there.
const pollCluster = 50 * time.Millisecond

// KeepClusterID waits until the cluster's id is applied here and keeps it in the identity
// file, or until ctx ends. The error matches identity.ErrOtherCluster; a file that cannot
// be written is logged.
func (b *Bootstrap) KeepClusterID(ctx context.Context, applied func() string) error {
	for {
		if id := applied(); id != "" {
			err := b.opts.Identity.SetCluster(id)
			if err != nil && !errors.Is(err, identity.ErrOtherCluster) {
				b.opts.Log.Error("cluster id was not kept", "err", err)
				return nil
			}
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pollCluster):
		}
	}
}

// NameCluster gives a new cluster its id, once: propose takes it into the log. It is leader
// work, tries again after pause, and returns when the id is there or ctx ends.
func (b *Bootstrap) NameCluster(ctx context.Context, applied func() string, propose func(id string) error, pause time.Duration) {
	for ctx.Err() == nil && applied() == "" {
		id := b.opts.Identity.Cluster()
		if id == "" {
			id = identity.NewFoundedCluster(time.Now())
		}
		err := propose(id)
		if err == nil {
			return
		}
		b.opts.Log.Warn("cluster id was not proposed", "err", err)
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}
