// Package certwatch reports on the certificates of a node's ports: in the log, as metrics and
// for `rollcall doctor`. Its one goroutine is the caller of Run.
package certwatch

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

// The ports, as labels of metrics and in the log.
const (
	Peer = "peer"
	HTTP = "http"
	GRPC = "grpc"
)

// interval is the pause between two looks. Handshakes look too, but a cluster whose
// connections stay open makes none.
const interval = 500 * time.Millisecond

var (
	expiry = prometheus.NewDesc("rollcall_tls_certificate_expiry_timestamp_seconds",
		"End of the certificates in use: the port's own (leaf), the first of its issuers to end (issuer), the last in its CA file (ca).",
		[]string{"port", "certificate"}, nil)
	problem = prometheus.NewDesc("rollcall_tls_certificate_problem",
		"1 if the other side would refuse the port's certificate, or changed files were refused.", []string{"port"}, nil)
)

type port struct {
	name, file string
	inspector  *tlsconf.Inspector
	shared     bool
}

// Watch follows the certificates of all ports. It is a prometheus.Collector.
type Watch struct {
	log   hclog.Logger
	ports []port
}

// New returns a Watch without ports.
func New(log hclog.Logger) *Watch { return &Watch{log: log} }

// Add returns files that are checked whenever they are read. address is the advertised
// host:port. Call it before any other method.
func (w *Watch) Add(name, address string, files tlsconf.Files) tlsconf.Files {
	return w.add(port{name: name}, address, files)
}

// AddShared is Add for a port that has only the files of another. They are reported once, for that other port.
func (w *Watch) AddShared(name, address string, files tlsconf.Files) tlsconf.Files {
	return w.add(port{name: name, shared: true}, address, files)
}

func (w *Watch) add(p port, address string, files tlsconf.Files) tlsconf.Files {
	if files.Cert == "" {
		return files
	}
	host, _, _ := net.SplitHostPort(address)
	if net.ParseIP(host).IsUnspecified() {
		host = ""
	}
	files.Inspector = tlsconf.NewInspector(tlsconf.Port{Peer: p.name == Peer, Host: host})
	p.file, p.inspector = files.Cert, files.Inspector
	w.ports = append(w.ports, p)
	return files
}

// each lets all ports look for changed files, and visits those whose own files have been read.
func (w *Watch) each(visit func(port, tlsconf.Status)) {
	for _, p := range w.ports {
		if s, ok := p.inspector.Status(); ok && !p.shared {
			visit(p, s)
		}
	}
}

// Run logs each flaw of a certificate in use once, at the start or when it appears. It returns
// nil when ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	if len(w.ports) == 0 {
		return nil
	}
	tick := time.NewTicker(interval)
	defer tick.Stop()
	logged := map[string]string{}
	for {
		w.each(func(p port, s tlsconf.Status) {
			flaw := text(s.Flaw)
			if flaw != "" && flaw != logged[p.name] {
				w.log.Error("the certificate in use will be refused by the other side", "port", p.name, "file", p.file, "err", flaw)
			}
			logged[p.name] = flaw
		})
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// Certificates describes the certificate of each port.
func (w *Watch) Certificates() (all []apiv1.Certificate) {
	w.each(func(p port, s tlsconf.Status) {
		c := apiv1.Certificate{Port: p.name, ExpiresAt: s.Leaf, Problem: text(s.Flaw), Refused: text(s.Refused)}
		c.NotYetValid = errors.Is(s.Flaw, tlsconf.ErrNotYetValid)
		for _, end := range []time.Time{s.Issuer, s.CA} {
			if !end.IsZero() && (c.CAExpiresAt.IsZero() || end.Before(c.CAExpiresAt)) {
				c.CAExpiresAt = end
			}
		}
		all = append(all, c)
	})
	return all
}

// Describe implements prometheus.Collector.
func (w *Watch) Describe(descs chan<- *prometheus.Desc) {
	descs <- expiry
	descs <- problem
}

// Collect implements prometheus.Collector.
func (w *Watch) Collect(metrics chan<- prometheus.Metric) {
	w.each(func(p port, s tlsconf.Status) {
		for kind, end := range map[string]time.Time{"leaf": s.Leaf, "issuer": s.Issuer, "ca": s.CA} {
			if !end.IsZero() {
				metrics <- prometheus.MustNewConstMetric(expiry, prometheus.GaugeValue, float64(end.Unix()), p.name, kind)
			}
		}
		value := 0.0
		if s.Flaw != nil || s.Refused != nil {
			value = 1
		}
		metrics <- prometheus.MustNewConstMetric(problem, prometheus.GaugeValue, value, p.name)
	})
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
