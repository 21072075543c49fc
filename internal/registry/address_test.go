package registry

import (
	"errors"
	"strings"
	"testing"
)

func TestValidateIP_Spellings(t *testing.T) {
	t.Parallel()
	for ip, good := range map[string]bool{
		"10.1.0.1": true, "host-a.internal": true, "localhost": true, "0x": false, "0xcafe.example": true,
		"2001:db8::1": true, "fe80::1%eth0": true, "::ffff:10.1.0.1": true, "::": true, "unknown_host": true,
		"999.1.1.1": false, "1.2.3": false, "10.1.0.1:8080": false, "host:80": false, "[2001:db8::1]": true,
		"[fe80::1%eth0]": true, "[fe80::1%<x>]": false, "[10.1.0.1]": false, "[host]": false, "[::1]:80": false, "[[::1]]": false, "[]": false,
		"0x0a010001": false, "12345": false, "%ZZ": false, "": false, "a b": false, "10.01.0.1": false,
	} {
		if err := ValidateIP(ip); (err == nil) != good || (err != nil && !errors.Is(err, ErrInvalid)) {
			t.Errorf("ValidateIP(%q) = %v, want accepted: %v", ip, err, good)
		}
	}
}

// A script or an emoji as an address was spread to all clients.
func TestValidateIP_IsAnAddressOrAHostName(t *testing.T) {
	t.Parallel()
	for ip, good := range map[string]bool{
		"a": true, "host-1.example": true, "host.example.": true, "_srv.example": true, "xn--mnchen-3ya.de": true, "1a.example": true,
		strings.Repeat("a", 63) + ".example": true, strings.Repeat("a", 64) + ".example": false,
		"<script>": false, "<script>alert(1)</script>": false, "\U0001F600": false, "münchen.de": false, "a/b": false, "a'b": false, `a"b`: false,
		"a&b": false, "a..b": false, ".a": false, ".": false, "-a": false, "a-": false, "a-.example": false, "a\x00": false, "a\tb": false,
		"fe80::1%<script>": false, "fe80::1%eth0.5": true, "a;b": false, "{}": false, "http://a": false, "a@b": false, "\xff": false, "a#b": false, "a,b": false,
	} {
		err := ValidateIP(ip)
		if (err == nil) != good || err != nil && !strings.HasPrefix(err.Error(), "ip ") {
			t.Errorf("ValidateIP(%q) = %v, want accepted: %v", ip, err, good)
		}
	}
}

// Nodes of all versions decide alike about what stands in the log.
func TestValidateLoggedSpec_KeepsItsRule(t *testing.T) {
	t.Parallel()
	for ip, good := range map[string]bool{
		"10.1.0.1": true, "host-a.internal": true, "0x": false, "2001:db8::1": true, "fe80::1%eth0": true, "unknown_host": true, "<script>": true,
		"\U0001F600": true, "a..b": true, "fe80::1%<x>": true, "999.1.1.1": false, "1.2.3": false, "10.1.0.1:8080": false, "host:80": false,
		"[2001:db8::1]": true, "[host]": false, "0x0a010001": false, "12345": false, "%ZZ": false, "": false, "a b": false, "10.01.0.1": false, "a#b": false, "\xff": false,
	} {
		_, err := ValidateLoggedSpec(Spec{Address: Address{IP: ip, Port: 80, Cluster: "DEFAULT"}, Weight: 1})
		if (err == nil) != good || err != nil && !errors.Is(err, ErrInvalid) {
			t.Errorf("ip %q: %v, want accepted: %v", ip, err, good)
		}
	}
}
