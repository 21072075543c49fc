package server

import (
	"context"
	"io"
	"net"
	"time"

	"filippo.io/age"
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/health/session"
	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/internal/backup/schedule"
	"github.com/rollcall-io/rollcall/internal/dnsapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/directory"
	"github.com/rollcall-io/rollcall/internal/security/signin/openid"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/raftnode/peerauth"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/server/internal/https"
)

// Options are the settings of one node. DefaultOptions holds the defaults of the
// command line; cmd maps flags, environment and file onto it.
type Options struct {
	// NodeID names the node in the cluster; empty means the one kept in DataDir, or a
	// new random one.
	NodeID  string
	DataDir string
	// HTTPAddr and PeerAddr are what the node listens on, host:port.
	HTTPAddr string
	PeerAddr string
	// HTTPS adds TLS to HTTPAddr. A client port without a certificate of its own takes that of the other.
	HTTPS https.Settings
	// TLSRequired closes both client ports to plain text, except for /livez and /readyz.
	TLSRequired bool
	// HTTPFastPath serves registrations, beats and lists without net/http; see package fastpath.
	HTTPFastPath bool
	// PlainSockets leaves the reads and writes of the HTTP and gRPC ports to package net. Otherwise they are
	// raw system calls on Linux, which take less CPU.
	PlainSockets bool
	// ContextPath is the URL path of Nacos' routes. Empty means "/nacos", and "/" none.
	ContextPath string
	// V1Compat is the Nacos release whose v1 API the node follows where releases differ: "1.4"
	// or "2". Empty means "2".
	V1Compat string
	// PushAddr is the UDP address that pushes leave from and their acknowledgements come
	// to; an empty host is all addresses, port 0 any port. Empty means ":0".
	PushAddr string
	// GRPCAddr is what the node listens on for clients of Nacos 2.x and 3.x, host:port. Empty
	// means HTTPAddr with its port plus 1000, where they look for it; "off" means not at all.
	GRPCAddr string
	// The certificate of the gRPC port, and the CA of its clients' certificates. With a
	// certificate TLS and plain text are both served; with a CA clients must show a
	// certificate, and plain text is refused. The files are read again when they change.
	GRPCTLSCertFile     string
	GRPCTLSKeyFile      string
	GRPCTLSClientCAFile string
	// MaxConnections bounds the clients' connections, those of HTTP and those of gRPC each;
	// one more is answered 503, or closed. The limit on open files may allow fewer.
	MaxConnections int
	// Advertise is the host:port under which other nodes reach PeerAddr. With a host name,
	// the IP address may change. Empty means PeerAddr, which then needs a host.
	Advertise string

	// BootstrapExpect is the number of nodes that make a new cluster together; Join lists
	// their peer addresses.
	BootstrapExpect int
	Join            []string
	// ClusterSecretFile holds the secret that every node of a cluster must know. The TLS
	// files, all or none, are optional: with them the peer port demands certificates.
	ClusterSecretFile string
	TLSCertFile       string
	TLSKeyFile        string
	TLSCAFile         string

	// LogStore is "wal" or "bolt": where a new data directory keeps the Raft log.
	LogStore string

	ElectionTimeout    time.Duration
	SnapshotInterval   time.Duration
	SnapshotEntries    uint64
	TrailingLogs       uint64
	HealthScanInterval time.Duration
	// SessionTTL is how long a node may not renew the sessions of its connections before they
	// are closed: 10 s to 10 min.
	SessionTTL time.Duration
	// ClientPauseLimit is the longest pause of a gRPC client that keeps its connection and its
	// instances: 1 s to 10 min, 0 for the default.
	ClientPauseLimit time.Duration
	// PushBudgetMiB is how many MiB a second the services share for their gRPC pushes; 0 derives it
	// from the number of cores.
	PushBudgetMiB int
	// PushAtOnce keeps a busy node from postponing the gRPC pushes of new instances.
	PushAtOnce bool
	// NoPythonNegotiation withholds the negotiation of abilities from the Python SDK, which then has no MCP servers and agents.
	NoPythonNegotiation bool
	// NoJavaShortConnections lets Java clients keep their HTTP connections. A heartbeat to a dead host can then outlast its instance.
	NoJavaShortConnections bool
	// GRPCMaxListMiB bounds a gRPC message that carries an instance list; 0 means the default.
	GRPCMaxListMiB int
	// EmptyServiceTTL is how long a service made by a registration stays without
	// instances; 0 keeps it for good.
	EmptyServiceTTL time.Duration
	// StateBudget bounds the memory of the replicated state: a size such as "512MiB", "off", or "auto",
	// which derives it from the memory limit. Empty means "auto".
	StateBudget string
	// RequestMemory bounds the memory of requests and responses in flight, and SubscriptionMemory that of
	// listeners, subscriptions and fuzzy watches: a size, or "auto" for a share of the memory limit. Empty means "auto".
	RequestMemory, SubscriptionMemory string
	// DeadMemberTimeout is the silence after which the leader drops a member, if enough
	// healthy ones remain; 0 means never.
	DeadMemberTimeout time.Duration
	// StaleRestartWindow is the longest downtime after which a node that finds no leader serves stale
	// reads; 0 means never.
	StaleRestartWindow time.Duration
	// MaxFeatureLevel keeps the cluster from rising above a feature level, so that an upgrade
	// can be undone. It must be at least 24; 0 means the highest that this build knows.
	MaxFeatureLevel uint32

	// Auth is --auth, which asks every caller for a login. AuthOff is --auth=false, which asks only for administration from
	// another machine. With neither, the node follows its cluster, and a new cluster asks all callers on other machines.
	Auth, AuthOff bool
	// GuardNacosAdmin makes all routes under /v3/admin administration, as NACOS_AUTH_ADMIN_ENABLE=true does.
	GuardNacosAdmin bool
	// AuthTokenTTL is how long a login is good.
	AuthTokenTTL time.Duration
	// AuthAdminPasswordFile holds the first password of admin; without it one is generated and printed. It also replaces
	// a generated password that nobody has changed.
	AuthAdminPasswordFile string
	// AuthStrictPasswordChange makes the Nacos routes ask for the present password when callers
	// change their own.
	AuthStrictPasswordChange bool
	// AuthMinPasswordLength is the least length of a new password, in characters.
	AuthMinPasswordLength int
	// LDAP is off unless it has a URL, and OIDC unless it has an issuer.
	LDAP directory.Settings
	OIDC openid.Settings
	// TrustedProxies are networks (10.0.0.0/8) and addresses of proxies whose
	// X-Forwarded-For says where a login comes from; those who guess are slowed by address.
	TrustedProxies []string

	// NoConfigService refuses reads and writes of configurations, so that clients use their snapshots.
	NoConfigService bool
	// AwaitConfigImport sets the hold in a cluster that has never held a configuration. Until that is released, Nacos'
	// clients cannot publish, and get "unavailable" instead of "absent". The native API works as usual.
	AwaitConfigImport bool
	// ProtectNewCluster is AwaitConfigImport, except that Nacos' clients can publish.
	ProtectNewCluster bool
	// Questions are shown in the node's status, and so by the console and by doctor. They change nothing else.
	Questions []apiv1.Question

	// Backup schedules backups, once it has a target.
	Backup schedule.Settings
	// BackupRecipients are the keys to which scheduled backups are encrypted; without any they are plain.
	BackupRecipients []age.Recipient

	// Links connect this cluster with others.
	Links link.Settings

	// Webhooks are off unless there are any.
	Webhooks webhook.Settings
	// ExternalURL is the URL under which people reach the cluster, such as https://rollcall.example.com.
	// A browser may use its host name without a login.
	ExternalURL string

	// DNS is off unless it has an address.
	DNS dnsapi.Settings
	// Trace is off unless it has an endpoint.
	Trace tracing.Settings

	// Audit configures the audit log. An empty path means audit/audit.log in DataDir; "off" means none.
	Audit audit.Options
	// DebugAddr, if set, serves the Go profiler.
	DebugAddr string

	LogLevel  string
	LogFormat string

	// The rest is for embedding and tests. Logger replaces the one made of LogLevel and
	// LogFormat; Stdout replaces the standard output; Fatal ends the process
	// with a code and must be given: only main may do that. ListenPeer and DialPeer replace
	// the operating system's network on the peer port. CommitTimeout other than 0 replaces
	// Raft's. WallClock replaces time.Now where wall time matters, in
	// the stamps of log entries, in tokens and in what is compared with them; leases never go by it.
	// AdjustRaft may change the options of the Raft node last, for example to put a faulty disk under it.
	Logger        hclog.Logger
	Stdout        io.Writer
	Fatal         func(code int)
	ListenPeer    func(address string) (net.Listener, error)
	DialPeer      func(ctx context.Context, address string) (net.Conn, error)
	CommitTimeout time.Duration
	WallClock     func() time.Time
	AdjustRaft    func(*raftnode.Options)

	// Version is shown in the log line at start and in the metrics.
	Version string
}

// MinSecret is the least length of a cluster secret in bytes.
const MinSecret = peerauth.MinSecret

// DefaultOptions is one node, alone, with its data in ./rollcall-data.
func DefaultOptions() Options {
	return Options{
		Audit: audit.Options{MaxMiB: 16, Keep: 7}, HTTPFastPath: true, ContextPath: contextpath.Default, V1Compat: "2", StateBudget: "auto",
		RequestMemory: "auto", SubscriptionMemory: "auto",

		DataDir: "./rollcall-data", HTTPAddr: ":8848", PeerAddr: ":7848", MaxConnections: 20_000, BootstrapExpect: 1,
		ElectionTimeout: 700 * time.Millisecond, SnapshotInterval: 30 * time.Second,
		SnapshotEntries: 30_000, TrailingLogs: 60_000, LogStore: string(store.WAL),
		HealthScanInterval: 500 * time.Millisecond, SessionTTL: session.DefaultTTL, EmptyServiceTTL: time.Minute,
		StaleRestartWindow: 10 * time.Minute,

		ClientPauseLimit:      grpcapi.DefaultClientPause,
		GRPCMaxListMiB:        grpcapi.DefaultMaxListBytes >> 20,
		AuthTokenTTL:          auth.DefaultTokenTTL,
		AuthMinPasswordLength: 8,
		LDAP:                  directory.DefaultSettings(),
		OIDC:                  openid.DefaultSettings(),
		DNS:                   dnsapi.DefaultSettings(),
		Trace:                 tracing.DefaultSettings(),
		Backup:                schedule.DefaultSettings(),
		LogLevel:              "info", LogFormat: "text",

		AuthStrictPasswordChange: true,
	}
}

// clustered tells whether the node is meant to have peers.
func (o Options) clustered() bool { return o.BootstrapExpect > 1 || len(o.Join) > 0 }

// secured tells whether peers can prove that they belong together.
func (o Options) secured() bool { return o.ClusterSecretFile != "" || o.TLSCertFile != "" }

// clientAddress is the host:port under which clients reach the node, as the other nodes
// tell them: HTTPAddr, with the host of Advertise where it names none.
func (o Options) clientAddress() string {
	host, port, err := net.SplitHostPort(o.HTTPAddr)
	if ip := net.ParseIP(host); err == nil && (host == "" || ip != nil && ip.IsUnspecified()) {
		peer := o.Advertise
		if peer == "" {
			peer = o.PeerAddr
		}
		if peerHost, _, err := net.SplitHostPort(peer); err == nil && peerHost != "" {
			return net.JoinHostPort(peerHost, port)
		}
	}
	return o.HTTPAddr
}

func (o Options) v1Compat2() bool { return o.V1Compat != "1.4" }

func (o Options) wallClock() time.Time {
	if o.WallClock != nil {
		return o.WallClock()
	}
	return time.Now()
}

func (o Options) commitTimeout(otherwise time.Duration) time.Duration {
	if o.CommitTimeout > 0 {
		return o.CommitTimeout
	}
	return otherwise
}

func (o Options) pushAddr() string {
	if o.PushAddr == "" {
		return ":0"
	}
	return o.PushAddr
}
