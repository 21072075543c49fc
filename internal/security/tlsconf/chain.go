package tlsconf

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"time"
)

// parseAll returns the certificates of a PEM text. Like x509.CertPool it skips what it cannot parse.
func parseAll(text []byte) (certs []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			certs = append(certs, c)
		}
	}
	return certs
}

// chainOf follows the issuers of leaf among candidates, up to a root or as far as they go. Of
// several issuers, as after the renewal of a CA, it prefers one that is valid now, then a root,
// then the one that lasts longest.
func chainOf(leaf *x509.Certificate, candidates, roots []*x509.Certificate) []*x509.Certificate {
	now := time.Now()
	rank := func(c *x509.Certificate) (n int) {
		if validAt(c, now, "") == nil {
			n += 2
		}
		if slices.ContainsFunc(roots, c.Equal) {
			n++
		}
		return n
	}
	chain := []*x509.Certificate{leaf}
	for top := leaf; !slices.ContainsFunc(roots, top.Equal); {
		issuers := slices.DeleteFunc(slices.Clone(candidates), func(c *x509.Certificate) bool {
			return slices.ContainsFunc(chain, c.Equal) || !bytes.Equal(c.RawSubject, top.RawIssuer) || top.CheckSignatureFrom(c) != nil
		})
		if len(issuers) == 0 {
			break
		}
		top = slices.MaxFunc(issuers, func(a, b *x509.Certificate) int {
			if d := rank(a) - rank(b); d != 0 {
				return d
			}
			return byEnd(a, b)
		})
		chain = append(chain, top)
	}
	return chain
}

func byEnd(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

func namesOf(c *x509.Certificate) []string {
	names := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}

// covers reports whether a is valid for one of the names of b.
func covers(a, b *x509.Certificate) bool {
	return slices.ContainsFunc(namesOf(b), func(name string) bool { return a.VerifyHostname(name) == nil })
}
