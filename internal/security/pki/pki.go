// Package pki keeps a small certificate authority in a directory: ca.pem and ca-key.pem, and
// NAME.pem and NAME-key.pem for each node. ca.pem may hold several CAs; the first one signs.
package pki

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const (
	caName     = "ca"
	caValidity = 10 * 365 * 24 * time.Hour
	keySuffix  = "-key.pem"
)

var hostName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$`)

// Dir is the path of the directory. Its methods are not safe for concurrent use.
type Dir string

// CA is the path of the trusted CAs.
func (d Dir) CA() string { return d.Cert(caName) }

// Cert is the path of a node's certificate.
func (d Dir) Cert(node string) string { return filepath.Join(string(d), node+".pem") }

// Key is the path of a node's private key.
func (d Dir) Key(node string) string { return filepath.Join(string(d), node+keySuffix) }

// Init makes a CA and a certificate for each node, valid for the node's name, the loopback
// addresses and hosts. It refuses a directory that is not empty.
func (d Dir) Init(nodes, hosts []string, validity time.Duration) error {
	if entries, _ := os.ReadDir(string(d)); len(entries) > 0 { // MkdirAll reports a bad path
		return fmt.Errorf("%s is not empty: choose another directory, or use rollcall tls renew", d)
	}
	if err := validate(nodes, hosts); err != nil {
		return err
	}
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return err
	}
	if err := d.writeCA(nil); err != nil {
		return err
	}
	return d.Renew(nodes, hosts, validity)
}

// Renew gives each node a new key and certificate, for the names that it had and hosts.
// A node that had none gets its first.
func (d Dir) Renew(nodes, hosts []string, validity time.Duration) error {
	if err := validate(nodes, hosts); err != nil {
		return err
	}
	ca, err := d.signer()
	if err != nil {
		return err
	}
	for _, node := range nodes {
		names := append([]string{node, "localhost", "127.0.0.1", "::1"}, hosts...)
		if old, err := Read(d.Cert(node)); err == nil {
			names = append(names, Names(old[0])...)
		}
		if err := d.issue(node, leafTemplate(node, names, validity), ca, nil); err != nil {
			return err
		}
	}
	return nil
}

// ErrRotating keeps a repeated AddCA from replacing a CA that may have been deployed already.
var ErrRotating = errors.New("nothing was changed, because the newest CA has signed no certificate yet. Deploy ca.pem, and then run rollcall tls renew. " +
	"If the key of that CA may have leaked, run rollcall tls renew without deploying its result, and then add-ca again")

// AddCA makes a new CA, which signs from now on. ca.pem keeps trusting the old ones.
func (d Dir) AddCA() error {
	old, err := Read(d.CA())
	if err != nil {
		return err
	}
	if len(old) > 1 && d.awaitsRenewal() {
		return ErrRotating
	}
	return d.writeCA(old)
}

// awaitsRenewal reports whether there are nodes, and the signing CA has issued the certificate of none.
func (d Dir) awaitsRenewal() bool {
	ca, err := d.signer()
	if err != nil { // a new CA mends that
		return false
	}
	nodes, _ := d.Nodes()
	for _, node := range nodes {
		certs, err := Read(d.Cert(node))
		if err == nil && certs[0].CheckSignatureFrom(ca.Leaf) == nil {
			return false
		}
	}
	return len(nodes) > 0
}

// DropOldCAs leaves only the signing CA in ca.pem. It refuses while a node needs another.
func (d Dir) DropOldCAs() error {
	ca, err := d.signer()
	if err != nil {
		return err
	}
	nodes, err := d.Nodes()
	if err != nil {
		return err
	}
	for _, node := range nodes {
		certs, err := Read(d.Cert(node))
		if err != nil {
			return err
		}
		if certs[0].CheckSignatureFrom(ca.Leaf) != nil {
			return fmt.Errorf("an old CA signed %s: run rollcall tls renew and deploy the result first", d.Cert(node))
		}
	}
	return writeCertificates(d.CA(), ca.Leaf.Raw, nil)
}

// Nodes lists the nodes that have a key, sorted.
func (d Dir) Nodes() ([]string, error) {
	entries, err := os.ReadDir(string(d))
	var nodes []string
	for _, e := range entries {
		if node, found := strings.CutSuffix(e.Name(), keySuffix); found && node != caName {
			nodes = append(nodes, node)
		}
	}
	return nodes, err
}

// Names are the host names and addresses for which a certificate is valid.
func Names(c *x509.Certificate) []string {
	names := append([]string{}, c.DNSNames...)
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}

func validate(nodes, hosts []string) error {
	for _, node := range nodes {
		if !hostName.MatchString(node) || strings.EqualFold(node, caName) || strings.HasSuffix(node, "-key") {
			return fmt.Errorf("node %q: must be a host name or an IPv4 address, other than ca and *-key", node)
		}
	}
	for _, host := range hosts {
		if !hostName.MatchString(strings.TrimPrefix(host, "*.")) && net.ParseIP(host) == nil {
			return fmt.Errorf("host %q: must be a host name or an IP address, without a port", host)
		}
	}
	return nil
}
