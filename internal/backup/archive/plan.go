package archive

import (
	"fmt"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// maxIndex keeps indexes exact in JSON numbers.
const maxIndex = 1 << 52

// Plan says what the restore of a backup would do to one cluster.
type Plan struct {
	// Replaces is what the cluster holds now.
	Replaces Contents
	// KeepsAccounts says that the cluster's accounts stay, and the backup's are dropped.
	KeepsAccounts bool

	file *File
	live *account.Accounts
}

// Plan compares the backup with the live state of a cluster. It returns registry.ErrUnsupported when the cluster's
// feature level is below the backup's, and registry.ErrNotReady before the cluster has an id.
func (f *File) Plan(live *state.Capture, want apiv1.RestoreOptions) (*Plan, error) {
	if live.Header.ClusterID == "" {
		return nil, registry.ErrNotReady.Because("the cluster is still forming")
	}
	if need, have := f.Manifest.Level, live.Header.Level; need > have {
		return nil, registry.ErrUnsupported.Because(fmt.Sprintf(
			"the backup needs feature level %d, the cluster's is %d: start and upgrade all members first", need, have))
	}
	index := max(f.Manifest.Index, live.Header.Index)
	if index > maxIndex {
		return nil, registry.Invalid("index", fmt.Sprint(index), fmt.Sprint("the limit is ", uint64(maxIndex)))
	}
	var found survey
	if err := eachCaptured(live, found.add); err != nil {
		return nil, fmt.Errorf("read the present state: %w", err)
	}
	found.finish(live.Header)
	keeps := KeepsAccounts(f.found.side(), found.side(), want)
	return &Plan{Replaces: found.Contents, KeepsAccounts: keeps, file: f, live: &found.accounts.Accounts}, nil
}

func isAccount(k codec.RecordKind) bool { return k.Info().Domain == codec.DomainAccounts }
