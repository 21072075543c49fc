package archive

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

const (
	// indexJump is the least distance between the restored index and both the backup's and
	// the cluster's. Clients of a lost cluster have seen indexes that neither knows.
	indexJump = 1_000_000_000
	// termJump puts a repeated restore above the log of a deposed leader that installed the
	// first attempt alone. Raft cannot bring a member back to a lower index.
	termJump = 10_000
	// maxIndex keeps indexes exact in JSON numbers.
	maxIndex = 1 << 52

	// StampLead is how far restored change stamps lie ahead. The cluster takes writes until
	// the snapshot is installed, which must therefore happen within this time.
	StampLead = 2 * time.Minute
)

// Plan says how a backup continues the history of one cluster.
type Plan struct {
	// Index is the Raft index of the snapshot that Write makes, and the revision of all its services.
	Index uint64
	// Replaces is what the cluster holds now.
	Replaces Contents
	// KeepsAccounts is what the function of that name says.
	KeepsAccounts bool

	file    *File
	globals codec.Globals
	// members and accounts are those of the cluster, in order.
	members, accounts []record
	live              *account.Accounts
}

// Plan rebases the backup onto the live state of a cluster, which keeps its id, members and
// feature level. It returns registry.ErrUnsupported when the cluster's level is too low,
// and registry.ErrNotReady before it has an id.
func (f *File) Plan(live *state.Capture, now time.Time, want apiv1.RestoreOptions) (*Plan, error) {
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
	p := &Plan{Index: (index/indexJump+2)*indexJump + live.Header.Term*termJump, file: f}
	var found survey
	err := eachCaptured(live, func(r record) error {
		switch {
		case r.kind == codec.RecordMember:
			p.members = append(p.members, record{r.kind, bytes.Clone(r.bytes)})
		case isAccount(r.kind):
			p.accounts = append(p.accounts, record{r.kind, bytes.Clone(r.bytes)})
		}
		return found.add(r)
	})
	if err != nil {
		return nil, fmt.Errorf("read the present state: %w", err)
	}
	found.finish(live.Header)
	p.KeepsAccounts = KeepsAccounts(f.found.side(), found.side(), want)
	p.live = &found.accounts.Accounts
	p.Replaces, p.globals = found.Contents, found.globals
	p.globals.IndexOffset = 0 // Raft's own index jumps
	p.globals = p.globals.WithConfigsOf(f.found.globals)
	p.globals.LastTime = max(p.globals.LastTime, now.UnixMilli())
	p.globals.DeletedStamp = max(p.globals.LastTime, found.stamp, f.found.stamp) + StampLead.Milliseconds()
	return p, nil
}

func isAccount(k codec.RecordKind) bool { return k.Info().Domain == codec.DomainAccounts }

// Write writes the snapshot that the cluster installs at Index.
func (p *Plan) Write(to io.Writer) error {
	g := p.globals
	w, err := newRecordWriter(to, codec.SnapshotHeader{
		ClusterID: g.ClusterID, Index: p.Index, Term: p.Replaces.Term, Level: g.Level, Time: g.LastTime,
	})
	if err != nil {
		return err
	}
	kept := p.members
	if p.KeepsAccounts {
		kept = slices.Concat(p.accounts, p.members)
		slices.SortStableFunc(kept, func(a, b record) int { return cmp.Compare(a.kind, b.kind) })
	}
	_, err = eachRecord(p.file.Snapshot(), func(r record) error {
		for ; len(kept) > 0 && kept[0].kind < r.kind; kept = kept[1:] {
			w.add(kept[0].bytes)
		}
		return p.rebase(w, r)
	})
	if err != nil {
		return err
	}
	for _, r := range kept {
		w.add(r.bytes)
	}
	return w.finish()
}

// rebase writes one record of the backup as the cluster will hold it.
func (p *Plan) rebase(w *recordWriter, r record) error {
	switch {
	case !r.kind.Info().InBackup, p.KeepsAccounts && isAccount(r.kind):
	case r.kind == codec.RecordGlobals:
		w.add(codec.AppendGlobals(nil, p.globals))
	case r.kind == codec.RecordMinute: // older versions cannot read a snapshot with minutes out of order
		decoded, err := r.decode()
		if err != nil || decoded.Minute.Start > p.globals.LastTime {
			return err
		}
		w.add(r.bytes)
	case r.kind == codec.RecordService:
		decoded, err := r.decode()
		if err != nil {
			return err
		}
		decoded.Service.Revision, decoded.Service.Stamp = p.Index, p.globals.DeletedStamp
		w.add(codec.AppendService(nil, decoded.Service))
	default:
		w.add(r.bytes)
	}
	return w.file.Err()
}
