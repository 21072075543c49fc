package server

import (
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/server/internal/https"
)

// httpsSettings are the TLS settings in force on the HTTP port.
func (o Options) httpsSettings() https.Settings {
	s := o.HTTPS
	s.Required = s.Required || o.TLSRequired
	if o.grpcSettings().Address() != "" { // the files of a port that is off need not exist
		s.Files = s.OrCertificateOf(o.ownGRPCFiles())
	}
	return s
}

// ownGRPCFiles are the TLS files that were given for the gRPC port.
func (o Options) ownGRPCFiles() tlsconf.Files {
	return tlsconf.Files{Cert: o.GRPCTLSCertFile, Key: o.GRPCTLSKeyFile, ClientCA: o.GRPCTLSClientCAFile}
}

// PrefersHTTPS reports whether the node's own URL is https://. A certificate that was given for gRPC alone does not
// make it so, because browsers may not trust it.
func (o Options) PrefersHTTPS() bool {
	return o.HTTPS.Cert != "" || o.httpsSettings().Strict()
}

// ClientTLSFiles are the TLS files in force on the two client ports.
func (o Options) ClientTLSFiles() (http, grpc tlsconf.Files) {
	return o.httpsSettings().Files, o.grpcSettings().TLS
}

func (o Options) validateHTTPS(add complain) {
	s := o.httpsSettings()
	if err := s.Validate("--http-tls"); err != nil {
		add("%w", err)
		return
	}
	if !s.Required || s.Cert != "" {
		return
	}
	flag := "--http-tls-required"
	if o.TLSRequired {
		flag = "--tls-required"
	}
	hint := "rollcall tls init makes them"
	if o.TLSCertFile != "" {
		hint = "--tls-cert-file is only for the peer port"
	}
	add("%s: needs --http-tls-cert-file and --http-tls-key-file, the certificate of the client ports; %s", flag, hint)
}
