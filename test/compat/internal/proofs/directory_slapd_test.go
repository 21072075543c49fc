package proofs

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/ports"
)

const (
	slapdEntries = "../../../../internal/testkit/signintest/people.ldif"
	slapdConfig  = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
database mdb
suffix "dc=example,dc=com"
directory %q
`
)

// startSlapd serves slapdEntries on loopback until the test ends.
func startSlapd(t *testing.T) (url string, process *harness.Process) {
	if _, err := os.Stat("/usr/sbin/slapd"); err != nil {
		t.Fatal("slapd is missing: install it with `DEBIAN_FRONTEND=noninteractive apt-get install slapd`")
	}
	dir := newDir(t, "slapd")
	config := filepath.Join(dir, "slapd.conf")
	must(t, os.WriteFile(config, fmt.Appendf(nil, slapdConfig, dir), 0o600))
	if out, err := exec.Command("/usr/sbin/slapadd", "-f", config, "-l", slapdEntries).CombinedOutput(); err != nil {
		t.Fatalf("slapadd: %v: %s", err, out)
	}
	var reserved ports.Set
	t.Cleanup(func() { _ = reserved.Release() })
	address, err := reserved.Add(0)
	must(t, err)
	url = "ldap://" + address
	process = startProgram(t, "slapd", "/usr/sbin/slapd -d 0 -f "+config+" -h "+url, dir)
	eventually(t, time.Minute, func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return url, process
}
