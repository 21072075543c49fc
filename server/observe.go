package server

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

func newLogger(o Options) (hclog.Logger, error) {
	if o.Logger != nil {
		return o.Logger, nil
	}
	level := hclog.LevelFromString(o.LogLevel)
	if level == hclog.NoLevel {
		return nil, fmt.Errorf("--log-level %q: must be trace, debug, info, warn, error or off", o.LogLevel)
	}
	return hclog.New(&hclog.LoggerOptions{
		Name: "rollcall", Level: level, JSONFormat: o.LogFormat == "json", Exclude: transport.LogFilter(),
	}), nil
}

// newMetrics is a node's own registry, with the process's figures and the version.
func newMetrics(o Options) *prometheus.Registry {
	reg := prometheus.NewRegistry()
	liveHeap := collectors.GoRuntimeMetricsRule{Matcher: regexp.MustCompile(`^/gc/heap/live:bytes$`)}
	reg.MustRegister(collectors.NewGoCollector(collectors.WithGoCollectorRuntimeMetrics(liveHeap)),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "rollcall_build_info", Help: "Always 1; the label tells the version.",
		ConstLabels: prometheus.Labels{"version": o.Version},
	})
	build.Set(1)
	reg.MustRegister(build)
	return reg
}

// effective are the settings in force, for the line that is logged at start. The secret
// itself is never among them, only the name of its file.
// Doctor compares some of them with those of earlier releases, so a name keeps the form of its value.
func (o Options) effective() []any {
	contextPath, _ := contextpath.Parse(o.ContextPath) // Validate has accepted it
	auditLog := "enabled"
	if o.Audit.Path == "off" {
		auditLog = "off"
	}
	var webhooks []string
	for _, h := range o.Webhooks.Hooks {
		webhooks = append(webhooks, h.Name)
	}
	return []any{
		"version", o.Version, "node_id", o.NodeID, "data_dir", o.DataDir,
		"http_addr", o.HTTPAddr, "http_fast_path", o.HTTPFastPath, "plain_sockets", o.PlainSockets, "v1_compat", cmp.Or(o.V1Compat, "2"),
		"grpc_addr", o.grpcSettings().Address(), "max_connections", o.MaxConnections, "peer_addr", o.PeerAddr, "push_addr", o.PushAddr, "advertise", o.Advertise,
		"bootstrap_expect", o.BootstrapExpect, "join", strings.Join(o.Join, ","),
		"http_tls_cert_file", o.HTTPS.Cert, "http_tls_client_ca_file", o.HTTPS.ClientCA, "http_tls_required", o.HTTPS.Required,
		"grpc_tls_cert_file", o.GRPCTLSCertFile, "grpc_tls_client_ca_file", o.GRPCTLSClientCAFile, "tls_required", o.TLSRequired,
		"cluster_secret_file", o.ClusterSecretFile, "tls_cert_file", o.TLSCertFile, "tls_ca_file", o.TLSCAFile,
		"election_timeout", o.ElectionTimeout, "snapshot_interval", o.SnapshotInterval,
		"snapshot_entries", o.SnapshotEntries, "trailing_logs", o.TrailingLogs,
		"dead_member_timeout", o.DeadMemberTimeout, "stale_restart_window", o.StaleRestartWindow, "max_feature_level", o.featureLevel(),
		"health_scan_interval", o.HealthScanInterval, "session_ttl", o.SessionTTL, "client_pause_limit", o.ClientPauseLimit,
		"push_budget_mib", o.pushBudget() >> 20, "push_at_once", o.PushAtOnce, "grpc_max_list_mib", o.GRPCMaxListMiB,
		"empty_service_ttl", o.EmptyServiceTTL, "python_negotiation", !o.NoPythonNegotiation, "java_short_connections", !o.NoJavaShortConnections,
		"state_budget", o.stateBudget(), "memory_limit", memlimit.Detect().Bytes, "memory_limit_source", memlimit.Detect().Source,
		"auth", o.authSettingText(), "auth_token_ttl", o.AuthTokenTTL, "auth_strict_password_change", o.AuthStrictPasswordChange,
		"auth_min_password_length", o.AuthMinPasswordLength, "ldap_url", strings.Join(o.LDAP.URLs, ","), "oidc_issuer", o.OIDC.Issuer,
		"trusted_proxies", strings.Join(o.TrustedProxies, ","),
		"backup_dir", o.Backup.Dir, "backup_s3_url", o.Backup.S3URL,
		"backup_interval", o.Backup.Interval, "backup_keep", o.Backup.Keep, "backup_recipients", len(o.BackupRecipients),
		"trace_endpoint", o.Trace.Endpoint, "trace_sample", o.Trace.Sample,
		"context_path", contextPath.String(), "external_url", strings.TrimRight(o.ExternalURL, "/"), "audit_log", auditLog,
		"auth_admin_password_file", o.AuthAdminPasswordFile, "oidc_name_claim", o.OIDC.NameClaim, "webhooks", strings.Join(webhooks, ","),
		"dns_domain", strings.ToLower(strings.TrimSuffix(o.DNS.Domain, ".")), "dns_namespaces", strings.Join(o.DNS.Namespaces, ","),
		"dns_recursors", strings.Join(o.DNS.Recursors, ","), "dns_ttl", o.DNS.TTL, "dns_udp_size", o.DNS.UDPSize,
		"dns_addr", o.DNS.Addr, "debug_addr", o.DebugAddr, "log_level", o.LogLevel, "log_format", o.LogFormat,
	}
}
