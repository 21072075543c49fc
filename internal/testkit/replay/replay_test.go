package replay

import (
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const sample = `package p

type box struct {
	size int
}

func (b *box) grow() { b.size += draw() + draw() }

func grow() int {
	return draw()
}
`

func TestEdit_ChangesOnlyItsDeclarationAndKeepsTheLines(t *testing.T) {
	for _, c := range []struct {
		edit
		old, want string
	}{
		{edit{declaration: "grow", insert: "first()"}, "int {\n", "int {first();\n"},
		{edit{declaration: "box", insert: "last int"}, "int\n}", "int\nlast int;}"},
		{edit{declaration: "box.grow", call: "draw", instead: "seeded"}, "draw() + draw()", "seeded() + seeded()"},
	} {
		got, err := c.apply([]byte(sample))
		if want := strings.Replace(sample, c.old, c.want, 1); err != nil || string(got) != want {
			t.Errorf("%s: %v\n%s", c.declaration, err, got)
		}
	}
}

func TestEdit_RefusesADeclarationThatHasChanged(t *testing.T) {
	e := edit{file: "p.go", declaration: "grow", checksum: checksum([]byte("func grow() int {\n\treturn draw()\n}")), insert: "first()"}
	if _, err := e.apply([]byte(sample + "\nfunc added() {}\n")); err != nil {
		t.Errorf("a change elsewhere in the file: %v", err)
	}
	for changed, want := range map[string]string{
		strings.Replace(sample, "return draw()", "return 2 * draw()", 1): "grow in p.go has changed",
		strings.Replace(sample, "func grow", "func enlarge", 1):          "p.go no longer declares grow",
	} {
		if _, err := e.apply([]byte(changed)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

func TestOverlay_SaysWhyAnInstallationDoesNotFit(t *testing.T) {
	cache := t.TempDir()
	for want, in := range map[string]installation{
		"Install Go in the ordinary way": {GOARCH: "amd64", GOMODCACHE: cache, GOROOT: filepath.Join(cache, "golang.org", "toolchain")},
		"not for 386":                    {GOARCH: "386"},
		"rand.go":                        {GOARCH: "amd64", GOMODCACHE: cache, GOROOT: t.TempDir()},
	} {
		if _, err := in.overlay(t.TempDir()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

// The edits of the runtime are left to the simulation, so that this passes with any Go.
func TestOwnEdits_FitTheRepository(t *testing.T) {
	if err := applyAll(ownEdits, "../../..", map[string][]byte{}); err != nil {
		t.Error(err)
	}
}

func TestTrace_DiffersWithTheTimeEndsOrContentOfAWrite(t *testing.T) {
	send := func(after time.Duration, port int, text string) string {
		trace := NewTrace(nil)
		Test(t, trace, func(t *testing.T) {
			conn, err := sockets.ListenPacket("udp", "127.0.0.1:900")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			time.Sleep(after)
			if _, err := conn.WriteTo([]byte(text), &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}); err != nil {
				t.Fatal(err)
			}
		})
		return trace.String()
	}
	first := send(time.Second, 901, "a")
	if again := send(time.Second, 901, "a"); again != first {
		t.Errorf("the same write gave %s and %s", first, again)
	}
	for name, other := range map[string]string{"time": send(time.Second+1, 901, "a"), "port": send(time.Second, 902, "a"), "content": send(time.Second, 901, "b")} {
		if other == first {
			t.Errorf("another %s gave the same trace", name)
		}
	}
}
