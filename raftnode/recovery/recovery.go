// Package recovery makes a new cluster of one node out of the data directory of a stopped
// member, when the majority is lost for good. The new cluster has a new id, so the former
// members cannot disturb it, and they stop serving when they reach it.
package recovery

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/internal/succession"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// LogFile is the file in the data directory that gets one JSON line for each recovery.
const LogFile = "recovery.log"

// FSM is an empty state machine. Recovery uses it up.
type FSM interface {
	raft.FSM
	// Refound gives the state another cluster id and drops its member records.
	Refound(clusterID string)
	// IndexOffset is what restores have added to Raft's indexes.
	IndexOffset() uint64
	// SkipAhead moves the indexes and change stamps above those that clients of the lost cluster have seen.
	// It returns the index at which the log goes on.
	SkipAhead(now time.Time) (logIndex uint64)
}

// Report says what a recovery found and did.
type Report struct {
	Time time.Time `json:"time"`
	Node string    `json:"node"`
	// Term and Index are those of the node's last log entry, as clients know it. Among several survivors the one
	// with the highest term, then the highest index, loses the least.
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
	// Dropped are the other members.
	Dropped    []string `json:"dropped"`
	OldCluster string   `json:"oldCluster"`
	// NewCluster is empty after a dry run.
	NewCluster string `json:"newCluster,omitempty"`
}

// Recover applies the whole log in dir, uncommitted entries included, and replaces it by a
// snapshot in which this node is the only member. With dryRun it only reports. It takes about
// as long as a start. A node that runs is a store.ErrLocked. After a crash, run it again.
func Recover(dir string, state FSM, dryRun bool) (report Report, err error) {
	id, found, err := identity.Load(dir)
	if err != nil {
		return report, err
	}
	if !found {
		return report, fmt.Errorf("%s is not the data directory of a node", dir)
	}
	s, err := store.Open(store.Options{
		Dir: dir, Retain: 2, CacheEntries: 1, LockTimeout: 2 * time.Second, Log: hclog.NewNullLogger(),
		Fatal: func(error) {}, // the failed call returns the same error
	})
	if err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if err := s.Check(); err != nil {
		return report, err
	}
	report, self, dropped, err := inspect(s, id)
	if err != nil {
		return report, err
	}
	if dryRun {
		err = replay(s, state, report.Index)
		report.Index += state.IndexOffset()
		return report, err
	}
	if id.Cluster, err = succession.Begin(dir, id.Cluster, dropped); err != nil {
		return report, err
	}
	report.NewCluster = id.Cluster
	if err := rewrite(s, &refounded{FSM: state, cluster: id.Cluster, now: report.Time}, self); err != nil {
		return report, fmt.Errorf("recover %s: %w", dir, err)
	}
	report.Index += state.IndexOffset()
	if err := identity.Save(dir, id); err != nil {
		return report, err
	}
	return report, appendLog(dir, report)
}

// inspect reports on a store, and returns the node as the voter that it will be and the others' addresses.
func inspect(s *store.Store, id identity.Identity) (report Report, self raft.Server, dropped []string, err error) {
	// A leader corrects its own address, so any will do for a node that was removed.
	self = raft.Server{ID: member.ServerID(id.Node, id.Incarnation), Address: "unknown:0", Suffrage: raft.Voter}
	end, err := endOfLog(s)
	if err == nil && end.Index == 0 {
		err = fmt.Errorf("node %s has no state to recover", id.Node)
	}
	report = Report{
		Time: time.Now().UTC(), Node: id.Node, Term: end.Term, Index: end.Index, OldCluster: id.Cluster, Dropped: []string{},
	}
	for _, server := range end.Configuration.Servers {
		if server.ID == self.ID {
			self.Address = server.Address
		} else {
			report.Dropped = append(report.Dropped, member.NodeOf(server.ID))
			dropped = append(dropped, string(server.Address))
		}
	}
	return report, self, dropped, err
}

// endOfLog returns the last index and term of a store, and its newest configuration.
func endOfLog(s *store.Store) (end raft.SnapshotMeta, err error) {
	snapshots, err := s.Snapshots.List()
	if err != nil {
		return end, fmt.Errorf("list snapshots: %w", err)
	}
	if len(snapshots) > 0 {
		end = *snapshots[0]
	}
	last, err := s.Log.LastIndex()
	for err == nil && end.Index < last {
		var entry raft.Log
		err = s.Log.GetLog(end.Index+1, &entry)
		end.Index, end.Term = entry.Index, entry.Term
		if err == nil && entry.Type == raft.LogConfiguration {
			end.Configuration = raft.DecodeConfiguration(entry.Data)
		}
	}
	return end, err
}

func rewrite(s *store.Store, state *refounded, self raft.Server) error {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = self.ID, hclog.NewNullLogger()
	_, encoder := raft.NewInmemTransport(self.Address) // only encodes the address
	alone := raft.Configuration{Servers: []raft.Server{self}}
	return raft.RecoverCluster(config, state, s.Log, s.Stable, skippedSnapshots{s.Snapshots, state}, encoder, alone)
}

// refounded changes the cluster id and skips ahead between the last entry and the snapshot.
type refounded struct {
	FSM
	cluster  string
	now      time.Time
	logIndex uint64 // set by Snapshot
}

func (r *refounded) Snapshot() (raft.FSMSnapshot, error) {
	r.Refound(r.cluster)
	r.logIndex = r.SkipAhead(r.now)
	return r.FSM.Snapshot()
}

// skippedSnapshots stores the snapshot at the index that the state has skipped to. No other member
// shares the log, so Raft's own index can jump, which works at every feature level.
type skippedSnapshots struct {
	raft.SnapshotStore
	state *refounded
}

func (s skippedSnapshots) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64,
	trans raft.Transport,
) (raft.SnapshotSink, error) {
	return s.SnapshotStore.Create(version, max(index, s.state.logIndex), term, members, membersIndex, trans)
}

func appendLog(dir string, report Report) error {
	f, err := os.OpenFile(filepath.Join(dir, LogFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err == nil {
		err = errors.Join(json.NewEncoder(f).Encode(report), f.Close())
	}
	if err != nil {
		return fmt.Errorf("the node is recovered, but %s was not written: %w", LogFile, err)
	}
	return nil
}
