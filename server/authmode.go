package server

import (
	"net"
	"net/netip"
	"net/url"
	"os"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/server/internal/authmode"
)

func (o Options) authSetting() account.AuthMode {
	switch {
	case o.Auth:
		return account.AuthOn
	case o.AuthOff:
		return account.AuthOff
	}
	return account.AuthUnset
}

// authSettingText is the value of --auth, and empty without one.
func (o Options) authSettingText() string {
	if o.authSetting() == account.AuthUnset {
		return ""
	}
	return strconv.FormatBool(o.Auth)
}

// loopbackOnly reports whether no other machine can reach the HTTP or the gRPC port.
func (o Options) loopbackOnly() bool {
	grpc := o.grpcSettings().Address()
	return sockets.OnLoopback(o.HTTPAddr) && (grpc == "" || sockets.OnLoopback(grpc))
}

// ownNames are the host names by which a browser may reach the node without a login.
func (o Options) ownNames() (names anonymous.Names) {
	if machine, err := os.Hostname(); err == nil {
		names = append(names, machine)
	}
	for _, address := range []string{o.HTTPAddr, o.Advertise, o.PeerAddr} {
		if host, _, err := net.SplitHostPort(address); err == nil {
			names = append(names, host)
		}
	}
	if external, err := url.Parse(o.ExternalURL); err == nil {
		names = append(names, external.Hostname())
	}
	return names
}

// openAuthMode needs the data directory's lock, and must precede the start of Raft.
func (n *Node) openAuthMode() (err error) {
	n.authMode, err = authmode.Open(authmode.Options{
		DataDir: n.opts.DataDir, Used: !isNewDirectory(n.opts.DataDir), Setting: n.opts.authSetting(), LoopbackOnly: n.opts.loopbackOnly(),
		MaxLevel: n.opts.featureLevel(), State: n.state, Cluster: n.raft, Log: n.log,
	})
	if err != nil {
		return err
	}
	proxies, err := auth.ParseProxies(n.opts.TrustedProxies)
	n.anonymous = anonymous.NewRule(n.authMode.Mode, proxies.Trusts)
	return err
}

// AuthMode says who needs a login at this node now.
func (n *Node) AuthMode() account.AuthMode { return n.authMode.Mode() }

// adviseGRPC adds the remedies to the refusal of a gRPC call. Unless everybody needs a login, only other machines are refused.
func (n *Node) adviseGRPC(refusal error) error {
	if !auth.LacksAccount(refusal) {
		return refusal
	}
	return n.anonymous(netip.Addr{}, true).Advise(refusal, false)
}
