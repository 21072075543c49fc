package server

import (
	"cmp"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/server/internal/certwatch"
)

// certificates are the TLS files of the three ports, each checked whenever it is read.
type certificates struct {
	*certwatch.Watch

	peer, http, grpc tlsconf.Files
}

func (n *Node) newCertificates() certificates {
	o, w := n.opts, certwatch.New(n.log.Named("tls"))
	peer := tlsconf.Files{Cert: o.TLSCertFile, Key: o.TLSKeyFile, ClientCA: o.TLSCAFile}
	addClientPort := func(name string, own, inForce tlsconf.Files) tlsconf.Files {
		if own == (tlsconf.Files{}) {
			return w.AddShared(name, o.clientAddress(), inForce)
		}
		return w.Add(name, o.clientAddress(), inForce)
	}
	c := certificates{
		Watch: w,
		peer:  w.Add(certwatch.Peer, cmp.Or(o.Advertise, o.PeerAddr), peer),
		http:  addClientPort(certwatch.HTTP, o.HTTPS.Files, o.httpsSettings().Files),
		grpc:  addClientPort(certwatch.GRPC, o.ownGRPCFiles(), o.grpcSettings().TLS),
	}
	n.metrics.MustRegister(w)
	return c
}
