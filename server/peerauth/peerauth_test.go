package peerauth

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/input"
	"github.com/rollcall-io/rollcall/internal/tlsconf"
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

func accepts(listener, dialer mux.Credentials) bool {
	return bytes.Equal(dialer.Secret, listener.Secret) || bytes.Equal(dialer.Secret, listener.AltSecret)
}

func TestSecret_MarkedAndPlainFilesAcceptEachOther(t *testing.T) {
	a, b := credentialsOf(t, plain+"\n"), credentialsOf(t, input.Mark+plain+"\r\n")
	if other := credentialsOf(t, input.Mark+plain+"!"); !accepts(a, b) || !accepts(b, a) || accepts(a, other) || accepts(other, a) {
		t.Errorf("plain %q, marked %q, other %q", a.Secret, b.Secret, other.Secret)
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
