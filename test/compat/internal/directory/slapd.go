package main

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const slapdConfig = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
database mdb
suffix "dc=example,dc=com"
directory %q
`

// startSlapd serves the entries of an LDIF file on loopback.
func startSlapd(dir, ldif string) (url string, stop func(), err error) {
	config := filepath.Join(dir, "slapd.conf")
	if err := cmp.Or(os.MkdirAll(dir, 0o700), os.WriteFile(config, fmt.Appendf(nil, slapdConfig, dir), 0o600)); err != nil {
		return "", nil, err
	}
	if out, err := exec.Command("/usr/sbin/slapadd", "-f", config, "-l", ldif).CombinedOutput(); err != nil {
		return "", nil, fmt.Errorf("slapadd: %w: %s", err, out)
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	address := free.Addr().String()
	free.Close()
	server := exec.Command("/usr/sbin/slapd", "-d", "0", "-f", config, "-h", "ldap://"+address)
	if err := server.Start(); err != nil {
		return "", nil, err
	}
	return "ldap://" + address, func() { _, _ = server.Process.Kill(), server.Wait() }, cluster.Poll(time.Minute, "slapd does not listen", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
}
