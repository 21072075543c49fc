package peerauth

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

const plain, mark = "a secret for tests only", "\ufeff"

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
	spellings := []string{text, mark + text, strings.ReplaceAll(text, "\n", "\r\n"), "\xfe\xff" + wide, "\xff\xfe" + wide[1:] + "\x00"}
	for _, dials := range spellings {
		from, _ := open(t, dials)
		for _, listens := range append(spellings, mark+text+"!") {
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

// Whatever its own file looks like, a node of 1.4.0 accepts the plain text, and dials with it at its second attempt.
// Bytes that are no text it takes as they are.
func TestSecret_IsThePlainTextOrElseTheBytes(t *testing.T) {
	wide := "\x00" + strings.Join(strings.Split(plain+"\r\n", ""), "\x00")
	const random, likeUTF16 = "\x81\xfe\x01 random\r \xc9 bytes", "\xff\xfe\x00\xd8 a lone surrogate, and more."
	for content, want := range map[string]string{
		plain + "\r\n":                 plain,
		mark + plain:                   plain,
		"\xfe\xff" + wide:              plain,
		"\xff\xfe" + wide[1:] + "\x00": plain,
		plain + "\r\n" + plain:         plain + "\n" + plain,
		random + "\n":                  random,
		likeUTF16:                      likeUTF16,
	} {
		if got := credentialsOf(t, content).Secret; string(got) != want {
			t.Errorf("%q gives %q, want %q", content, got, want)
		}
	}
}
