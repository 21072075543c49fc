package server

import (
	"net"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/connlimit"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/server/internal/diagnostics"
)

// diagnoser measures this node and compares it with the others.
func (n *Node) diagnoser() diagnostics.Node {
	return diagnostics.Node{
		Cluster: n.raft, State: n.state, ServiceDigests: n.state.Inspector().EachServiceDigest, Metrics: n.metrics,
		ConfigDigests: n.state.EachConfigDigest,
		Now:           n.opts.wallClock, Settings: n.opts.effective(), Join: n.opts.Join, Ping: n.raft.PingPeer,
		Describe: func() apiv1.NodeDiagnostics {
			status := n.raft.Status()
			_, port, _ := net.SplitHostPort(n.opts.grpcSettings().Address())
			grpcPort, _ := strconv.Atoi(port) // 0 when the port is off
			logAhead := time.UnixMilli(n.state.LastTime()).Sub(n.raft.Now())
			mode := n.authMode.Mode()
			return apiv1.NodeDiagnostics{
				ID: status.ID, Version: n.opts.Version, FreeDisk: status.FreeDisk, LogAhead: apiv1.Duration(max(0, logAhead)),
				HTTPAddress: n.opts.clientAddress(), PeerAddress: status.Address, GRPCPort: grpcPort,
				MaxOpenFiles: connlimit.Descriptors(), MaxConnections: n.opts.MaxConnections, FitConnections: n.share.Clients,
				Certificates: n.certs.Certificates(), StrictPasswordChange: n.opts.AuthStrictPasswordChange,
				Auth: mode == account.AuthOn, AuthMode: mode.String(), AuthSetting: n.opts.authSetting().String(), AuthStored: n.state.AuthMode().String(),
				ConfigServiceOff: n.opts.NoConfigService, ConfigHold: n.configs.Protection() != "", AwaitsImport: n.configs.AwaitsImport(), WideRoles: n.wideRoles(),
				OversizedLists: n.oversizedLists(), OldMembers: n.raft.OldMembers(), LockedOutListener: n.configs.LockedOutListener(),
				FoundsAlone: n.raft.WouldFoundAlone(), Memory: n.describeMemory(), OutOfContact: n.raft.OutOfContact(), SignIn: n.signIn.Digest(),
				Questions: n.openQuestions(), Tokens: n.tokens.Tokens(), ProxyHints: n.hints.Hints(),
			}
		},
	}
}
