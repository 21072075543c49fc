package raftnode

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// Exit codes that Options.Fatal is given.
const (
	ExitStore = 70 // term or vote could not be written
	ExitStuck = 71 // leader work or a leadership transfer did not end
	ExitState = 72 // the data belongs to another cluster, or a copy of it is running
	// ExitDamage is also the code of a start that was refused: errors of Open and Start
	// that are about damage have a method ExitCode that returns it.
	ExitDamage = 73 // what is on disk is not what was written
)

// FSM is what entries are applied to.
type FSM interface {
	raft.BatchingFSM
	// Applied is the index of the last entry applied; WaitApplied waits until it has
	// reached an index, at most as long as ctx.
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
	// IndexOffset is what restores have added to Raft's indexes. Results, reads and peers use the sum. Only what names
	// an entry to Raft leaves the offset out, as LogApplied and WaitLogApplied do.
	IndexOffset() uint64
	LogApplied() uint64
	WaitLogApplied(ctx context.Context, logIndex uint64) error
	// ClusterID is empty until the command that sets it is applied.
	ClusterID() string
	// Digest is the digest of the state and the index at which it was taken.
	Digest() (index uint64, digest registry.Digest)
	// FeatureLevel is the level up to which kinds of commands may be proposed.
	FeatureLevel() uint32
	// Members are the replicated member records.
	Members() roster.Roster
}

// LeaderJob is work of a leader. It ends when ctx does; the term's own first command
// is applied before it starts.
type LeaderJob func(ctx context.Context, term uint64)

// QueryHandler answers a question of another node. It bounds its own time; an error says
// that the question was not understood.
type QueryHandler func(ctx context.Context, payload []byte) ([]byte, error)

// Options make a Node. Start from DefaultOptions.
type Options struct {
	// NodeID is made up and kept when empty; 1 to 64 of letters, digits and . _ -
	NodeID  string
	DataDir string
	// LogStore is the backend of a new data directory; an existing one keeps its own.
	LogStore store.Backend
	// PeerAddr is where the peer port listens, Advertise the host:port under which
	// others reach it; empty means PeerAddr. HTTPAddr is told to the other nodes.
	PeerAddr  string
	Advertise string
	HTTPAddr  string
	// BootstrapExpect is the number of nodes that form a new cluster, Join where they
	// are; the own address may be among them.
	BootstrapExpect int
	Join            []string
	// Secret is the cluster secret, TLS the certificates. With neither the peer port
	// stays closed and the node is alone.
	Secret []byte
	TLS    *tls.Config
	// Reload, if set, is asked at each peer handshake for what has replaced Secret and TLS.
	Reload func() mux.Credentials

	// ElectionTimeout is Raft's heartbeat, election and lease timeout in one.
	ElectionTimeout time.Duration
	// CommitTimeout is the pace of Raft's empty appends, which tell a follower of a commit
	// if the leader's commit notice did not. It is capped at half of ElectionTimeout.
	CommitTimeout    time.Duration
	MaxAppendEntries int // 1 to 1024
	// A snapshot is made when, looked at every SnapshotInterval, the log has grown by
	// SnapshotEntries or SnapshotBytes; TrailingLogs entries, or TrailingBytes if that
	// is less, stay behind it for slow followers.
	SnapshotInterval time.Duration
	SnapshotEntries  uint64
	SnapshotBytes    uint64
	TrailingLogs     uint64
	TrailingBytes    uint64
	// LogCacheBytes bounds the newest entries that are kept in memory; 0 means 32 MiB.
	LogCacheBytes int

	// Version and Level, the highest feature level that this node agrees to, are told to the others.
	// Level must be at least command.MinServingLevel.
	Version string
	Level   uint32
	// DeadMemberTimeout is the silence after which a leader drops a member; 0 means never.
	DeadMemberTimeout time.Duration

	// StaleRestartWindow is the longest downtime after which a node that finds no leader serves stale
	// reads; 0 means never.
	StaleRestartWindow time.Duration

	// DigestInterval is how often replicas are compared at most.
	DigestInterval time.Duration

	// WriteTimeout bounds a write whose context has no earlier deadline.
	WriteTimeout time.Duration
	// VisibleWait is how long an answer is held for a member that has not applied the write. It grows with
	// the round trip; see raftnode/DESIGN.md.
	VisibleWait time.Duration
	// MaxHolders bounds the writes that wait for a leader.
	MaxHolders int
	// Under MinFreeWrites bytes of free disk a leader hands over to a voter with that much, or else refuses
	// client writes. Under MinFreeLead it also hands over to one with MinFreeLead. 0 switches each off.
	MinFreeWrites, MinFreeLead uint64

	// OnBeats handles a batch of beats on the leader. It is required.
	OnBeats func(context.Context, liveness.BeatBatch) (liveness.BeatAnswer, error)
	// QueryHandlers answer questions of other nodes, by topic; see Node.QueryPeers. A topic
	// that is not there is refused.
	QueryHandlers map[string]QueryHandler
	// LeaderJobs run during each term of this node.
	LeaderJobs []LeaderJob
	// BeforeWrite, unless nil, runs on a leader before it proposes clients' commands. If it fails
	// they look for a leader again. It may call ProposeAsLeader, and is called concurrently.
	BeforeWrite func(ctx context.Context, term uint64) error
	// Unchanged answers a registration that would change nothing, refreshing its lease.
	// It is asked on a leader whose leadership was checked. It is required.
	Unchanged func(command.Register) (command.Result, bool)
	// Gate is asked by a leader before it proposes a client's command. Nil admits all.
	Gate *admission.Gate

	// Fatal ends the process with a code; it is called when going on would do harm, and must
	// be given: a library does not end a process.
	Fatal   func(code int, err error)
	Log     hclog.Logger
	Metrics prometheus.Registerer
	// Tracer is nil when tracing is off.
	Tracer *tracing.Tracer

	// Listen, Dial and FreeSpace replace the operating system's in tests, Disk wraps the
	// log store under its clock; nil means the real ones.
	Listen    func(address string) (net.Listener, error)
	Dial      func(ctx context.Context, address string) (net.Conn, error)
	FreeSpace func(dir string) (uint64, error)
	// WallClock replaces time.Now as this node's wall clock, from which Node.Now and the stamps
	// of log entries come. Leases never go by it.
	WallClock func() time.Time
	Disk      func(raft.LogStore) raft.LogStore
}

// DefaultOptions are the defaults of everything that has one.
func DefaultOptions() Options {
	return Options{
		DataDir: "rollcall-data", PeerAddr: "127.0.0.1:7848", BootstrapExpect: 1, LogStore: store.WAL,
		ElectionTimeout: 700 * time.Millisecond, CommitTimeout: 50 * time.Millisecond, MaxAppendEntries: 256,
		SnapshotInterval: 30 * time.Second, SnapshotEntries: 30_000, SnapshotBytes: 64 << 20,
		TrailingLogs: 60_000, TrailingBytes: 256 << 20,
		DigestInterval: time.Minute, WriteTimeout: 3 * time.Second, MaxHolders: 1000, StaleRestartWindow: 10 * time.Minute,
		MinFreeWrites: 512 << 20, MinFreeLead: 128 << 20, VisibleWait: 10 * time.Millisecond,
		Level: featureLevel,
	}
}

const featureLevel = codec.Level

// Validate returns all problems of the options, joined.
func (o *Options) Validate() error {
	errs := []error{o.LogStore.Validate()}
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if o.NodeID != "" && !member.ValidNodeID(o.NodeID) {
		bad("node id %q: must be 1 to 64 letters, digits and . _ -", o.NodeID)
	}
	if o.DataDir == "" {
		bad("data directory must be given")
	}
	if o.BootstrapExpect < 0 {
		bad("bootstrap expect %d: must not be negative", o.BootstrapExpect)
	}
	if o.Fatal == nil {
		bad("fatal: must be given")
	}
	if o.Level < command.MinServingLevel {
		bad("feature level %d: must be at least %d", o.Level, command.MinServingLevel)
	}
	o.validateAddresses(bad)
	o.validateRaft(bad)
	if o.WriteTimeout <= 0 || o.DigestInterval <= 0 {
		bad("write timeout %v and digest interval %v: must be positive", o.WriteTimeout, o.DigestInterval)
	}
	return errors.Join(errs...)
}

func (o *Options) validateAddresses(bad func(string, ...any)) {
	for _, a := range append([]string{o.PeerAddr, o.Advertise}, o.Join...) {
		if a == "" {
			continue
		}
		if _, _, err := net.SplitHostPort(a); err != nil {
			bad("peer address %q: must be host:port", a)
		}
	}
	if !o.clustered() {
		return
	}
	if len(o.Secret) == 0 && o.TLS == nil {
		bad("a cluster of %d nodes with %d to join needs a cluster secret or TLS", o.BootstrapExpect, len(o.Join))
	}
	host, _, err := net.SplitHostPort(o.advertised())
	if ip := net.ParseIP(host); err == nil && (host == "" || ip != nil && ip.IsUnspecified()) {
		bad("advertised address %q: must name a host that other nodes reach", o.advertised())
	}
}

func (o *Options) validateRaft(bad func(string, ...any)) {
	if o.ElectionTimeout < 20*time.Millisecond {
		bad("election timeout %v: must be at least %v", o.ElectionTimeout, 20*time.Millisecond)
	}
	if o.CommitTimeout < time.Millisecond {
		bad("commit timeout %v: must be at least 1ms", o.CommitTimeout)
	}
	if o.MaxAppendEntries < 1 || o.MaxAppendEntries > 1024 {
		bad("append entries %d: must be from 1 to 1024", o.MaxAppendEntries)
	}
	if o.SnapshotInterval < 5*time.Millisecond {
		bad("snapshot interval %v: must be at least 5ms", o.SnapshotInterval)
	}
	if o.SnapshotEntries == 0 || o.SnapshotBytes == 0 {
		bad("snapshot entries %d and bytes %d: must be positive", o.SnapshotEntries, o.SnapshotBytes)
	}
}

// fillIn puts the operating system's in place of what was not given.
func (o *Options) fillIn() {
	if o.Log == nil {
		o.Log = hclog.NewNullLogger()
	}
	if o.FreeSpace == nil {
		o.FreeSpace = maintenance.FreeSpace
	}
	if o.WallClock == nil {
		o.WallClock = time.Now
	}
	if o.Listen == nil {
		o.Listen = func(address string) (net.Listener, error) { return net.Listen("tcp", address) }
	}
}

// clustered tells whether other nodes are meant to be there.
func (o *Options) clustered() bool { return o.BootstrapExpect > 1 || len(o.Join) > 0 }

// open tells whether the peer port may be opened.
func (o *Options) open() bool { return len(o.Secret) > 0 || o.TLS != nil }

func (o *Options) advertised() string {
	if o.Advertise != "" {
		return o.Advertise
	}
	return o.PeerAddr
}
