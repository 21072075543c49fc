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
	c := certificates{
		Watch: w,
		peer:  w.Add(certwatch.Peer, cmp.Or(o.Advertise, o.PeerAddr), peer),
		http:  w.Add(certwatch.HTTP, o.clientAddress(), o.HTTPS.Files),
		grpc:  w.Add(certwatch.GRPC, o.clientAddress(), o.grpcSettings().TLS),
	}
	n.metrics.MustRegister(w)
	return c
}
