package server

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/health/session"
	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// minElectionTimeout and nodeID are raftnode's rules, told here under the flags' names.
const minElectionTimeout = 20 * time.Millisecond

var nodeID = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// complain notes one fault of the options.
type complain func(format string, args ...any)

// Validate reports every setting that cannot work, joined, always in the same order. It
// opens no file.
func (o Options) Validate() error {
	var bad []error
	add := func(format string, args ...any) { bad = append(bad, fmt.Errorf(format, args...)) }
	if o.DataDir == "" {
		add("--data-dir: must not be empty")
	}
	if o.NodeID != "" && !nodeID.MatchString(o.NodeID) {
		add("--node-id %q: must be 1 to 64 letters, digits and . _ -", o.NodeID)
	}
	o.validateAddresses(add)
	bad = append(bad, o.DNS.Validate(), o.Audit.Validate(), o.Backup.Validate(), o.Trace.Validate(), o.Webhooks.Validate())
	bad = append(bad, o.LDAP.Validate(), o.OIDC.Validate(), o.Links.Validate())
	o.validateHTTPS(add)
	o.validateSignIn(add)
	o.validateCluster(add)
	o.validateNumbers(add)
	if store.Backend(o.LogStore).Validate() != nil {
		add("--log-store %q: must be wal or bolt", o.LogStore)
	}
	if _, err := auth.ParseProxies(o.TrustedProxies); err != nil {
		add("--trusted-proxies: %w", err)
	}
	if _, err := contextpath.Parse(o.ContextPath); err != nil {
		add("--context-path %q: %w", o.ContextPath, err)
	}
	if o.V1Compat != "" && o.V1Compat != "1.4" && o.V1Compat != "2" {
		add("--v1-compat %q: must be 1.4 or 2", o.V1Compat)
	}
	if o.LogFormat != "text" && o.LogFormat != "json" {
		add("--log-format %q: must be text or json", o.LogFormat)
	}
	if o.Logger == nil && hclog.LevelFromString(o.LogLevel) == hclog.NoLevel {
		add("--log-level %q: must be trace, debug, info, warn, error or off", o.LogLevel)
	}
	return errors.Join(bad...)
}

func (o Options) validateAddresses(add complain) {
	check := func(flag, address string, want string) {
		host, port, err := net.SplitHostPort(address)
		if err == nil {
			_, err = net.LookupPort("tcp", port)
		}
		if err != nil || strings.ContainsFunc(host, unicode.IsSpace) || host == "" && want == "host:port" {
			add("--%s %q: must be %s", flag, address, want)
		}
	}
	check("http-addr", o.HTTPAddr, "host:port or :port")
	if err := o.grpcSettings().Validate(); err != nil {
		add("%w", err)
	}
	check("peer-addr", o.PeerAddr, "host:port or :port")
	check("push-addr", o.pushAddr(), "host:port or :port")
	if o.DebugAddr != "" {
		check("debug-addr", o.DebugAddr, "host:port or :port")
	}
	if o.Advertise != "" {
		check("advertise", o.Advertise, "host:port")
	}
	for _, address := range o.Join {
		check("join", address, "host:port")
	}
}

func (o Options) validateCluster(add complain) {
	if o.featureLevel() < command.MinServingLevel {
		add("--max-feature-level %d: this version serves only from level %[2]d on. If the cluster is below that, "+
			"first read docs/upgrading.md#from-before-140. Then remove the setting, or set %[2]d to keep the way back to 1.4.0", o.MaxFeatureLevel, command.MinServingLevel)
	}
	if o.BootstrapExpect < 0 {
		add("--bootstrap-expect %d: must not be negative", o.BootstrapExpect)
	}
	if o.BootstrapExpect > 1 && len(o.Join) == 0 {
		add("--bootstrap-expect %d: needs --join with the peer addresses of the nodes", o.BootstrapExpect)
	}
	if o.clustered() && !o.secured() {
		add("a cluster of more than one node needs --cluster-secret-file (the same file on every node) or the --tls-*-file flags")
	}
	if o.clustered() {
		advertised, flag := o.Advertise, "advertise"
		if advertised == "" {
			advertised, flag = o.PeerAddr, "peer-addr"
		}
		host, _, err := net.SplitHostPort(advertised)
		if ip := net.ParseIP(host); err == nil && (host == "" && flag == "peer-addr" || ip != nil && ip.IsUnspecified()) {
			add("--%s %q: must name a host under which the other nodes reach this one (--advertise does)", flag, advertised)
		}
	}
	if tls := []string{o.TLSCertFile, o.TLSKeyFile, o.TLSCAFile}; strings.Join(tls, "") != "" {
		for i, name := range []string{"cert", "key", "ca"} {
			if tls[i] == "" {
				add("--tls-%s-file: all three TLS files are needed together. They are optional, and only for the peer port; clients get --http-tls-cert-file", name)
			}
		}
	}
}

func (o Options) validateNumbers(add complain) {
	if o.MaxConnections < 1 {
		add("--max-connections %d: must be at least 1", o.MaxConnections)
	}
	if o.ElectionTimeout < minElectionTimeout {
		add("--election-timeout %s: must be at least %s", o.ElectionTimeout, minElectionTimeout)
	}
	if least := 5 * time.Millisecond; o.SnapshotInterval < least {
		add("--snapshot-interval %s: must be at least %s", o.SnapshotInterval, least)
	}
	if o.SnapshotEntries < 1 {
		add("--snapshot-entries %d: must be at least 1", o.SnapshotEntries)
	}
	if o.HealthScanInterval <= 0 {
		add("--health-scan-interval %s: must be above 0", o.HealthScanInterval)
	}
	if o.SessionTTL < session.MinTTL || o.SessionTTL > session.MaxTTL {
		add("--session-ttl %s: must be from %s to %s", o.SessionTTL, session.MinTTL, session.MaxTTL)
	}
	if p := o.ClientPauseLimit; p != 0 && (p < time.Second || p > 10*time.Minute) {
		add("--client-pause-limit %s: must be from 1s to 10m", p)
	}
	if o.PushBudgetMiB < 0 || o.PushBudgetMiB > 1<<20 {
		add("--push-budget %d: must be from 1 to 1048576 MiB a second, or 0 for the default", o.PushBudgetMiB)
	}
	if o.GRPCMaxListMiB < 0 || o.GRPCMaxListMiB > 1024 {
		add("--grpc-max-list-size %d: must be from 1 to 1024 MiB", o.GRPCMaxListMiB)
	}
	if o.StaleRestartWindow < 0 {
		add("--stale-restart-window %s: must not be negative; 0 turns stale reads after a restart off", o.StaleRestartWindow)
	}
	if o.DeadMemberTimeout != 0 && o.DeadMemberTimeout < 5*time.Second {
		add("--dead-member-timeout %s: must be 0 (never) or at least 5s", o.DeadMemberTimeout)
	}
	if _, err := memlimit.Detect().StateBudget(o.StateBudget); err != nil {
		add("--state-budget %q: %v", o.StateBudget, err)
	}
	if _, err := memlimit.Detect().RequestMemory(o.RequestMemory); err != nil {
		add("--request-memory %q: %v", o.RequestMemory, err)
	}
	if _, err := memlimit.Detect().SubscriptionMemory(o.SubscriptionMemory); err != nil {
		add("--subscription-memory %q: %v", o.SubscriptionMemory, err)
	}
	if o.EmptyServiceTTL < 0 {
		add("--empty-service-ttl %s: must not be negative", o.EmptyServiceTTL)
	}
	if o.Auth && o.AuthOff {
		add("Auth and AuthOff are both set")
	}
	if o.AuthTokenTTL < time.Minute {
		add("--auth-token-ttl %s: must be at least a minute", o.AuthTokenTTL)
	}
}
