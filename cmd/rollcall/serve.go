package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
	"github.com/rollcall-io/rollcall/server"
)

// stopTimeout bounds the whole of a graceful stop.
const stopTimeout = 10 * time.Second

func newServe() *cobra.Command {
	s := &start{opts: server.DefaultOptions()}
	cmd := &cobra.Command{
		Use:     "serve",
		GroupID: cli.GroupCluster,
		Short:   "Run a node of the registry",
		Long: `Run a node of the registry. Without flags it is one node alone, with its data in
./rollcall-data, HTTP on port 8848 and gRPC on port 9848. Other machines need a login.

Every flag can also come from the environment (--data-dir is ROLLCALL_DATA_DIR) and from
the YAML file named by --config (data-dir: ...). A flag wins over the environment, the
environment over the file. --check shows the result, and what becomes of the variables
of Nacos' image, such as NACOS_AUTH_ENABLE. --check, --dev and --seed are flags only.`,
		Example: `  rollcall serve
  rollcall serve --dev --seed ./configs
  rollcall serve --node-id n1 --data-dir /var/lib/rollcall --advertise n1:7848 \
    --bootstrap-expect 3 --join n1:7848,n2:7848,n3:7848 --cluster-secret-file secret`,
		Args: cli.Args(),
		RunE: s.run,
	}
	addServeFlags(cmd.Flags(), &s.opts)
	addTLSFlags(cmd.Flags(), &s.opts)
	addBackupFlags(cmd.Flags(), &s.opts)
	addDNSFlags(cmd.Flags(), &s.opts)
	addTraceFlags(cmd.Flags(), &s.opts)
	addConfigServiceFlag(cmd.Flags(), &s.opts)
	addLDAPFlags(cmd.Flags(), &s.opts)
	addOIDCFlags(cmd.Flags(), &s.opts)
	addListSettings(cmd.Flags(), &s.opts)
	cmd.Flags().StringVar(&s.configFile, "config", "", "YAML `file` with settings, keys named like the flags")
	cmd.Flags().BoolVar(&s.check, "check", false, "check the settings, print them with their sources and exit; safe beside a running node")
	cmd.Flags().BoolVar(&s.dev, "dev", false, "run one node for development and tests: it listens on loopback and keeps nothing")
	cmd.Flags().StringArrayVar(&s.seeds, "seed", nil,
		"with --dev: start with the configurations in `[NAMESPACE=]PATH`, a folder, a zip or a SQL dump of Nacos; may be repeated")
	groupServeFlags(cmd.Flags())
	return cmd
}

func addServeFlags(f *pflag.FlagSet, o *server.Options) {
	f.StringVar(&o.NodeID, "node-id", o.NodeID, "`name` of this node in the cluster (default: kept in the data directory, made at first start)")
	f.StringVar(&o.DataDir, "data-dir", o.DataDir, "`directory` of log and snapshots")
	f.StringVar(&o.HTTPAddr, "http-addr", o.HTTPAddr, "`host:port` for clients")
	f.StringVar(&o.GRPCAddr, "grpc-addr", o.GRPCAddr, "`host:port` for clients of Nacos 2.x and 3.x, off for none (default: --http-addr with its port plus 1000)")
	f.BoolVar(&o.HTTPFastPath, "http-fast-path", o.HTTPFastPath, "serve registrations, heartbeats and lists with less CPU; false leaves them to Go's HTTP server")
	f.BoolVar(&o.PlainSockets, "plain-sockets", o.PlainSockets, "read and write client connections through Go's standard library instead of raw system calls; takes more CPU")
	f.StringVar(&o.ContextPath, "context-path", o.ContextPath, "URL `path` of the Nacos routes, as the clients' contextPath; / for none; the same on all nodes")
	f.StringVar(&o.ExternalURL, "external-url", o.ExternalURL,
		"`URL` under which people reach the cluster, without /ui/; for OpenID Connect, the links in webhooks, and a console that is used without a login")
	f.StringVar(&o.V1Compat, "v1-compat", o.V1Compat, "Nacos `release` whose v1 API to follow where they differ: 1.4 or 2; the same on all nodes")
	f.IntVar(&o.MaxConnections, "max-connections", o.MaxConnections, "client `connections` at a time, of HTTP and of gRPC each; more are refused")
	f.StringVar(&o.PeerAddr, "peer-addr", o.PeerAddr, "`host:port` for the other nodes")
	f.StringVar(&o.PushAddr, "push-addr", o.PushAddr, "UDP `host:port` that pushes to clients leave from; port 0 is any")
	f.StringVar(&o.Advertise, "advertise", o.Advertise, "`host:port` under which the other nodes reach --peer-addr; use a host name if the IP address can change")
	f.IntVar(&o.BootstrapExpect, "bootstrap-expect", o.BootstrapExpect, "`number` of nodes that make a new cluster together; ignored once there is one")
	f.StringSliceVar(&o.Join, "join", o.Join, "peer `addresses` of the cluster's nodes, comma separated; the own one may be among them")
	f.StringVar(&o.ClusterSecretFile, "cluster-secret-file", o.ClusterSecretFile, "`file` with the secret that all nodes share, at least 16 bytes")
	f.DurationVar(&o.ElectionTimeout, "election-timeout", o.ElectionTimeout, "Raft heartbeat, election and leader lease timeout")
	f.DurationVar(&o.SnapshotInterval, "snapshot-interval", o.SnapshotInterval, "how often to check whether a snapshot is due")
	f.Uint64Var(&o.SnapshotEntries, "snapshot-entries", o.SnapshotEntries, "log `entries` after which a snapshot is due")
	f.StringVar(&o.LogStore, "log-store", o.LogStore, "`store` of the Raft log in a new data directory: wal or bolt")
	f.Uint64Var(&o.TrailingLogs, "trailing-logs", o.TrailingLogs, "log `entries` kept behind a snapshot for slow followers; at least 16 are kept")
	f.DurationVar(&o.HealthScanInterval, "health-scan-interval", o.HealthScanInterval, "how often the leader looks for instances whose heartbeats have stopped")
	f.DurationVar(&o.SessionTTL, "session-ttl", o.SessionTTL, "how long a node may fail to renew the sessions of its gRPC connections before they are closed: 10s to 10m")
	f.DurationVar(&o.ClientPauseLimit, "client-pause-limit", o.ClientPauseLimit, "longest pause of a gRPC client, such as a garbage collection, that keeps its instances; those of a dead host leave up to 12s later: 1s to 10m")
	f.IntVar(&o.PushBudgetMiB, "push-budget", o.PushBudgetMiB,
		"`MiB` a second that the services share for their pushes to this node's gRPC clients (default: 24 for each core)")
	f.VarPF(negated{&o.NoPythonNegotiation}, "python-negotiation", "",
		"negotiate abilities with the Python SDK, which needs that for MCP servers and agents").NoOptDefVal = "true"
	f.VarPF(negated{&o.NoJavaShortConnections}, "java-short-connections", "",
		"have Java 1.x open a connection for each request, so that a dead node does not delay its heartbeats; false relieves connection tracking").NoOptDefVal = "true"
	f.BoolVar(&o.PushAtOnce, "push-at-once", o.PushAtOnce, "push new instances to gRPC subscribers without delay, instead of 5 to 10s later while the node is busy; a large fleet then starts more slowly")
	f.IntVar(&o.GRPCMaxListMiB, "grpc-max-list-size", o.GRPCMaxListMiB,
		"`MiB` beyond which an instance list is not sent over gRPC; Python clients get at most 4")
	f.DurationVar(&o.StaleRestartWindow, "stale-restart-window", o.StaleRestartWindow,
		"a restarted node that finds no leader serves stale reads if it was down for at most this long; 0 never does")
	f.DurationVar(&o.DeadMemberTimeout, "dead-member-timeout", o.DeadMemberTimeout,
		"drop a member that is silent for this long, if three voters remain; 0 never does")
	f.Uint32Var(&o.MaxFeatureLevel, "max-feature-level", o.MaxFeatureLevel,
		"keep the cluster at this feature level, 24 or higher, so that a downgrade stays possible; 0 sets no limit")
	f.StringVar(&o.StateBudget, "state-budget", o.StateBudget,
		"memory that the registry's state may take: a `size` such as 512MiB, off, or auto for about a third of the memory limit")
	f.StringVar(&o.RequestMemory, "request-memory", o.RequestMemory,
		"memory that requests and responses in flight may take: a `size`, or auto for a sixth of the memory limit")
	f.StringVar(&o.SubscriptionMemory, "subscription-memory", o.SubscriptionMemory,
		"memory that listeners, subscriptions and fuzzy watches may take: a `size`, or auto for a seventh of the memory limit")
	f.DurationVar(&o.EmptyServiceTTL, "empty-service-ttl", o.EmptyServiceTTL, "how long a service made by a registration stays without instances; 0 keeps it")
	f.BoolVar(&o.Auth, "auth", o.Auth, "ask every caller for a login; false asks only for administration from other machines "+
		"(default: as the cluster has stored it; a new cluster asks all callers on other machines)")
	f.Lookup("auth").DefValue = "" // which is neither true nor false
	f.StringVar(&o.AuthAdminPasswordFile, "auth-admin-password-file", o.AuthAdminPasswordFile,
		"`file` with the first password of admin, in place of the generated one that a node prints")
	f.BoolVar(&o.AuthStrictPasswordChange, "auth-strict-password-change", o.AuthStrictPasswordChange,
		"ask for the present password when users change their own through the Nacos routes")
	f.IntVar(&o.AuthMinPasswordLength, "auth-min-password-length", o.AuthMinPasswordLength, "`characters` that a new password needs at least; present ones keep working")
	f.DurationVar(&o.AuthTokenTTL, "auth-token-ttl", o.AuthTokenTTL, "how long a login is good")
	f.StringSliceVar(&o.TrustedProxies, "trusted-proxies", o.TrustedProxies, "`networks` (CIDR) of proxies whose callers never count as this machine, and whose X-Forwarded-For is believed, comma separated; none unless set")
	f.StringVar(&o.Audit.Path, "audit-log", o.Audit.Path, "`file` of the audit log, or off (default DATA-DIR/audit/audit.log)")
	f.IntVar(&o.Audit.MaxMiB, "audit-log-size", o.Audit.MaxMiB, "`MiB` at which the audit log rotates")
	f.IntVar(&o.Audit.Keep, "audit-log-keep", o.Audit.Keep, "rotated audit `files` to keep; 0 keeps all")
	f.StringVar(&o.DebugAddr, "debug-addr", o.DebugAddr, "`host:port` for the Go profiler; off when empty")
	f.StringVar(&o.LogLevel, "log-level", o.LogLevel, "trace, debug, info, warn, error or off")
	f.StringVar(&o.LogFormat, "log-format", o.LogFormat, "text or json")
}

func addTLSFlags(f *pflag.FlagSet, o *server.Options) {
	s := &o.HTTPS
	f.StringVar(&s.Cert, "http-tls-cert-file", s.Cert, "PEM `file` with the certificate of both client ports, HTTP and gRPC; plain text is served beside TLS")
	f.StringVar(&s.Key, "http-tls-key-file", s.Key, "PEM `file` with its key")
	f.BoolVar(&o.TLSRequired, "tls-required", o.TLSRequired,
		"refuse plain text on both client ports, except for /livez and /readyz; rollcall doctor names the clients that this would cut off")
	f.BoolVar(&s.Required, "http-tls-required", s.Required, "refuse plain HTTP, except for /livez and /readyz; unlike --tls-required, it leaves gRPC open")
	f.StringVar(&s.ClientCA, "http-tls-client-ca-file", s.ClientCA,
		"PEM `file` with the CA whose certificates HTTP clients must show; implies --http-tls-required")
	f.StringVar(&o.GRPCTLSCertFile, "grpc-tls-cert-file", o.GRPCTLSCertFile, "PEM `file` with another certificate for the gRPC port; it serves HTTP too if that has none")
	f.StringVar(&o.GRPCTLSKeyFile, "grpc-tls-key-file", o.GRPCTLSKeyFile, "PEM `file` with its key")
	f.StringVar(&o.GRPCTLSClientCAFile, "grpc-tls-client-ca-file", o.GRPCTLSClientCAFile,
		"PEM `file` with the CA that signed gRPC clients' certificates; they must show one then, and plain text is refused")
	f.StringVar(&o.TLSCertFile, "tls-cert-file", o.TLSCertFile,
		"optional, for the peer port only: PEM `file` with this node's certificate; nodes encrypt without one")
	f.StringVar(&o.TLSKeyFile, "tls-key-file", o.TLSKeyFile, "optional, for the peer port only: PEM `file` with the key of --tls-cert-file")
	f.StringVar(&o.TLSCAFile, "tls-ca-file", o.TLSCAFile, "optional, for the peer port only: PEM `file` with the CA that signed all nodes' certificates")
}

func addBackupFlags(f *pflag.FlagSet, o *server.Options) {
	b := &o.Backup
	f.StringVar(&b.Dir, "backup-dir", b.Dir, "`directory` to which the leader saves scheduled backups; off when empty")
	f.StringVar(&b.S3URL, "backup-s3-url", b.S3URL,
		"`https://HOST/BUCKET/PREFIX` for scheduled backups; credentials come from AWS_* variables; off when empty")
	f.StringVar(&b.S3Addressing, "backup-s3-addressing", b.S3Addressing,
		"`style` of S3 requests: path, virtual-host, or auto, which is virtual-host for Amazon, Google and Aliyun only")
	f.DurationVar(&b.Interval, "backup-interval", b.Interval, "time between two scheduled backups")
	f.IntVar(&b.Keep, "backup-keep", b.Keep, "`number` of scheduled backups to keep")
	f.StringSlice("backup-recipient", nil, "age public `keys` to which scheduled backups are encrypted, comma separated")
	f.String("backup-recipients-file", "", "`file` with such keys, one on each line; read at the start")
}

func readBackupRecipients(f *pflag.FlagSet, o *server.Options) (err error) {
	keys, _ := f.GetStringSlice("backup-recipient") // the getters fail only for unknown flags
	path, _ := f.GetString("backup-recipients-file")
	o.BackupRecipients, err = agefile.ReadRecipients("backup-", keys, path)
	if err != nil || len(o.BackupRecipients) > 0 || o.Backup.Dir == "" && o.Backup.S3URL == "" {
		return err
	}
	for _, name := range []string{"backup-recipient", "backup-recipients-file"} {
		if flag := f.Lookup(name); flag.Changed { // an unset shell variable must not turn encryption off
			return fmt.Errorf("--%s is empty (%s): name a key, or leave the setting out for plain backups", name, sourceOf(flag))
		}
	}
	return nil
}

func addConfigServiceFlag(f *pflag.FlagSet, o *server.Options) {
	f.VarPF(negated{&o.NoConfigService}, "config-service", "",
		"serve configurations; with false, clients of this node use their local copies").NoOptDefVal = "true"
	f.BoolVar(&o.AwaitConfigImport, "await-import", o.AwaitConfigImport,
		"in a cluster that has never had a configuration, have clients use their local copies until an import; Nacos' database variables turn it on, and false overrules them and MODE=standalone")
}

// negated is a boolean flag for an option that says the opposite.
type negated struct{ off *bool }

func (n negated) String() string { return strconv.FormatBool(!*n.off) }
func (negated) Type() string     { return "bool" }

func (n negated) Set(text string) error {
	on, err := strconv.ParseBool(text)
	if err == nil {
		*n.off = !on
	}
	return err
}

func addTraceFlags(f *pflag.FlagSet, o *server.Options) {
	t := &o.Trace
	f.StringVar(&t.Endpoint, "trace-endpoint", t.Endpoint, "`URL` of an OTLP/HTTP collector of traces; off when empty")
	f.Float64Var(&t.Sample, "trace-sample", t.Sample, "`share` of requests to trace, 0 to 1, unless the caller decides")
}

func addDNSFlags(f *pflag.FlagSet, o *server.Options) {
	d := &o.DNS
	f.StringVar(&d.Addr, "dns-addr", d.Addr, "`host:port` for DNS over UDP and TCP; off when empty")
	f.StringVar(&d.Domain, "dns-domain", d.Domain, "the `zone` of service.group.namespace.zone")
	f.StringSliceVar(&d.Namespaces, "dns-namespaces", d.Namespaces, "`namespaces` that DNS shows to everybody, comma separated")
	f.IntVar(&d.UDPSize, "dns-udp-size", d.UDPSize, "`bytes` up to which a response over UDP follows the size that the client offers; HAProxy needs 8192")
	f.DurationVar(&d.TTL, "dns-ttl", d.TTL, "how long resolvers may keep an answer")
	f.StringSliceVar(&d.Recursors, "dns-recursors", d.Recursors, "`ip:port` of resolvers for other names, comma separated")
}

// setUpProcess makes this process fit to run nodes, until end is called.
func setUpProcess(opts *server.Options) (end func()) {
	// A log whose reader has gone away is lost; by default the runtime ends the process.
	signal.Ignore(syscall.SIGPIPE)
	memlimit.Detect().Enforce()
	opts.Version, opts.Fatal = buildVersion(), os.Exit
	gin.SetMode(gin.ReleaseMode)
	pacing, endPace := context.WithCancel(context.Background())
	paced := make(chan struct{})
	go func() { defer close(paced); paceCollector(pacing, readHeap) }()
	return func() { endPace(); <-paced }
}

// nodeStep is what is done with a node once it is ready.
type nodeStep func(context.Context, *server.Node) error

// serve runs a node until the context ends, then stops it in order. onceReady may run until its context ends, and
// its error stops the node.
func serve(ctx context.Context, opts server.Options, onceReady nodeStep) error {
	node, err := server.New(opts)
	if err != nil {
		return err
	}
	err = node.Start(ctx)
	if err == nil {
		stopping := notifySystemd(node.Started)
		group, running := errgroup.WithContext(ctx)
		group.Go(func() error { return node.Wait(running) })
		group.Go(func() error {
			if !awaitReady(running, node.Started) {
				return nil
			}
			return onceReady(running, node)
		})
		err = group.Wait()
		stopping()
	}
	stopCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	if stopErr := node.Stop(stopCtx); err == nil {
		err = stopErr
	}
	return err
}
