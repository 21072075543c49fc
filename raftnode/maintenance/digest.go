package maintenance

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// CompareReplicas is leader work: it proposes the state's digest, so that every node compares
// its own at the same index, at most once an interval and only after a change. A check is an
// entry itself and moves the last entry time, which the digest covers: what tells whether
// anything changed is the index, else an idle cluster would write an entry a minute. It
// returns when ctx ends.
func CompareReplicas(ctx context.Context, every time.Duration, log hclog.Logger,
	digest func() (index uint64, d registry.Digest), propose func(command.DigestCheck) (command.Result, error),
) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	var last uint64 // index of the newest check
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		at, d := digest()
		if at == last {
			continue
		}
		result, err := propose(command.DigestCheck{At: at, Digest: d})
		if err != nil {
			log.Debug("digest was not proposed", "err", err)
			continue
		}
		last = result.Index
	}
}
