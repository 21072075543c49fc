package transport

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// stuckLog is a log whose appends hang when they are told to, and fail then.
type stuckLog struct {
	*raft.InmemStore

	mu    sync.Mutex
	stuck chan struct{}
	hangs chan struct{}
}

func (l *stuckLog) StoreLogs(entries []*raft.Log) error {
	l.mu.Lock()
	stuck := l.stuck
	l.mu.Unlock()
	if stuck == nil {
		return l.InmemStore.StoreLogs(entries)
	}
	close(l.hangs)
	<-stuck
	return errors.New("disk")
}

// atOnce fails the test unless cond comes true before any time passes.
func atOnce(t *testing.T, what string, cond func() bool) {
	t.Helper()
	synctest.Wait()
	if !cond() {
		t.Fatalf("no %s", what)
	}
}

// heartbeats is the default election timeout.
const heartbeats = 700 * time.Millisecond

// follow runs a Raft whose leader "a/1" is the test, with one entry that it does not know
// to be committed. The third member never answers.
func follow(t *testing.T) (tr *Transport, r *raft.Raft, log *stuckLog, send func(*raft.AppendEntriesRequest)) {
	t.Helper()
	tr, address := testTransport(t, "b")
	log = &stuckLog{InmemStore: raft.NewInmemStore(), hangs: make(chan struct{})}
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = "b/1", hclog.NewNullLogger()
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = heartbeats, heartbeats, heartbeats
	tr.opts.FreshContact = heartbeats / 2
	snapshots := raft.NewInmemSnapshotStore()
	leader, third := raft.ServerAddress(network.FreeAddress()), raft.ServerAddress(network.FreeAddress())
	members := raft.Configuration{Servers: []raft.Server{
		{ID: "a/1", Address: leader}, {ID: "b/1", Address: address}, {ID: "c/1", Address: third},
	}}
	if err := raft.BootstrapCluster(config, log, log, snapshots, tr, members); err != nil {
		t.Fatal(err)
	}
	r, err := raft.NewRaft(config, &raft.MockFSM{}, log, log, snapshots, tr)
	if err != nil {
		t.Fatal(err)
	}
	tr.Watch(r)
	tr.opts.Local.Run(r)
	t.Cleanup(func() { tr.Shutdown(r) })
	send = func(req *raft.AppendEntriesRequest) {
		req.RPCHeader = raft.RPCHeader{ProtocolVersion: 3, ID: []byte("a/1"), Addr: []byte(leader)}
		rpc := raft.RPC{Command: req, RespChan: make(chan raft.RPCResponse, 1)}
		tr.Deliver(rpc)
		tr.notifier.mu.Lock()
		tr.notifier.passed = EntryID{2, 7}
		tr.notifier.mu.Unlock()
	}
	send(&raft.AppendEntriesRequest{
		Term: 7, PrevLogEntry: 1, PrevLogTerm: 1, LeaderCommitIndex: 1, Entries: []*raft.Log{{Index: 2, Term: 7, Type: raft.LogNoop}},
	})
	atOnce(t, "entry", func() bool { return r.LastIndex() == 2 && r.CommitIndex() == 1 && !r.LastContact().IsZero() })
	return tr, r, log, send
}

// TestLateNews_NeitherRenewContactNorEndACandidacy: Raft is busy when news of a commit
// come, and its leader dies. When it looks again it finds the news, and that it has missed
// its leader. It took the news for a word from the dead one and waited for it as long again.
func TestLateNews_NeitherRenewContactNorEndACandidacy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		tr, r, log, send := follow(t)
		stuck := make(chan struct{})
		log.mu.Lock()
		log.stuck = stuck
		log.mu.Unlock()
		// Raft hangs in this append; what comes next waits for it.
		send(&raft.AppendEntriesRequest{Term: 7, PrevLogEntry: 2, PrevLogTerm: 7, LeaderCommitIndex: 1, Entries: []*raft.Log{{Index: 3, Term: 7}}})
		<-log.hangs
		contact := r.LastContact()
		tr.Committed(EntryID{2, 7})
		time.Sleep(3 * heartbeats) // a timeout that Raft does not see
		atOnce(t, "the end of the offer", func() bool {
			tr.notifier.mu.Lock()
			defer tr.notifier.mu.Unlock()
			return tr.notifier.told == EntryID{} && tr.notifier.offered == nil
		})
		close(stuck)
		atOnce(t, "candidate", func() bool { return r.State() == raft.Candidate })
		for deadline := time.Now().Add(5 * heartbeats); time.Now().Before(deadline); time.Sleep(heartbeats / 100) {
			tr.Committed(EntryID{2, 7}) // again, to the candidate
			synctest.Wait()
			if _, id := r.LeaderWithID(); r.State() != raft.Candidate || id != "" {
				t.Fatalf("%s of %q after late news", r.State(), id)
			}
		}
		if now := r.LastContact(); now != contact || r.CommitIndex() != 1 {
			t.Errorf("last contact was at %v and is %v, commit index %d", contact, now, r.CommitIndex())
		}
	})
}

// What was offered while Raft followed is void once its leader or state has changed.
func TestLateNews_AreRetracted(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := newCommitNotifier(make(chan raft.RPC), interceptNothing, func(e EntryID) (*raft.AppendEntriesRequest, time.Duration) {
			return &raft.AppendEntriesRequest{Term: e.Term, LeaderCommitIndex: e.Index}, time.Minute
		})
		t.Cleanup(n.close)
		n.mu.Lock()
		n.passed = EntryID{9, 3}
		n.mu.Unlock()
		n.notify(EntryID{9, 3})
		atOnce(t, "offer", func() bool { n.mu.Lock(); defer n.mu.Unlock(); return n.offered != nil })
		n.retract()
		if req := (<-n.out).Command.(*raft.AppendEntriesRequest); req.Term != 0 {
			t.Errorf("of term %d", req.Term)
		}
	})
}

// News that come while the leader is in contact are taken at once.
func TestLateNews_InTimeAreTaken(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		tr, r, _, _ := follow(t)
		tr.Committed(EntryID{2, 7})
		atOnce(t, "commit", func() bool { return r.CommitIndex() == 2 })
		if r.State() != raft.Follower {
			t.Errorf("state %s", r.State())
		}
	})
}

// Stopping Raft wrote to an offered request, which its main loop could be reading: a data race.
func TestShutdown_DoesNotWriteToAnOfferedRequest(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		tr, r, log, send := follow(t)
		stuck := make(chan struct{})
		log.mu.Lock()
		log.stuck = stuck
		log.mu.Unlock()
		send(&raft.AppendEntriesRequest{Term: 7, PrevLogEntry: 2, PrevLogTerm: 7, Entries: []*raft.Log{{Index: 3, Term: 7}}})
		<-log.hangs
		tr.Committed(EntryID{2, 7})
		var offered *raft.AppendEntriesRequest
		atOnce(t, "offer", func() bool {
			tr.notifier.mu.Lock()
			defer tr.notifier.mu.Unlock()
			offered = tr.notifier.offered
			return offered != nil
		})
		stopped := make(chan error, 1)
		go func() { stopped <- tr.Shutdown(r) }()
		atOnce(t, "shutdown", func() bool { return r.State() == raft.Shutdown })
		close(stuck)
		if err := <-stopped; err != nil || offered.Term != 7 {
			t.Errorf("the request has term %d, want 7; %v", offered.Term, err)
		}
	})
}
