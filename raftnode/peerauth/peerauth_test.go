package peerauth

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

const plain = "a secret for tests only"

func fileOf(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func credentialsOf(t *testing.T, content string) mux.Credentials {
	c, err := read(fileOf(t, content), tlsconf.Files{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func open(t *testing.T, content string) (m *mux.Mux, address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	own, self := credentialsOf(t, content), mux.Identity{Node: l.Addr().String(), Incarnation: "1"}
	m = mux.New(mux.Options{Listener: l, Advertise: self.Node, Secret: own.Secret,
		Reload: func() mux.Credentials { return own }, Self: func() mux.Identity { return self }})
	t.Cleanup(func() { m.Close() })
	return m, self.Node
}

func TestSecret_EverySpellingReachesEveryOtherAndNoOtherSecret(t *testing.T) {
	const text = plain + "\nsecond line\n"
	wide := "\x00" + strings.Join(strings.Split(text, ""), "\x00")
	spellings := []string{text, input.Mark + text, strings.ReplaceAll(text, "\n", "\r\n"), "\xfe\xff" + wide, "\xff\xfe" + wide[1:] + "\x00"}
	for _, dials := range spellings {
		from, _ := open(t, dials)
		for _, listens := range append(spellings, input.Mark+text+"!") {
			_, address := open(t, listens)
			conn, err := from.Dial(t.Context(), mux.RPC, address, mux.Identity{})
			if (err == nil) == strings.HasSuffix(listens, "!") {
				t.Errorf("%q dials %q: %v", dials, listens, err)
			}
			if err == nil {
				conn.Close()
			}
		}
	}
}

func TestSecret_DialsAsEarlierReleasesDidAndNamesTheSpelling(t *testing.T) {
	wide := "\x00" + strings.Join(strings.Split(plain+"\n", ""), "\x00")
	for content, says := range map[string]string{
		plain + "\r\n":                   "",
		"\x81\xfe\x01 random \xc9 bytes": "",
		input.Mark + plain:               "byte order mark",
		"\xfe\xff" + wide:                "UTF-16",
		"\xff\xfe" + wide[1:] + "\x00":   "UTF-16",
		plain + "\r\n" + plain:           "CRLF",
	} {
		if got := credentialsOf(t, content).Secret; string(got) != strings.TrimSpace(content) {
			t.Errorf("%q dials with %q", content, got)
		}
		if err := CheckSpelling(fileOf(t, content)); (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v, want %q", content, err, says)
		}
	}
}
