package certs

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func TestTLS_InitRenewAndRotateTheCA(t *testing.T) {
	s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
	s.Mask(`CA [A-Z2-7]{8}`, "CA ID")
	s.Run(
		"tls renew $DIR/certs --nodes a",
		"tls init $DIR/certs --nodes ../a", "tls init $DIR/certs --nodes ca", "tls init $DIR/certs --hosts a:8848",
		"tls init $DIR/certs --days 0",
		"tls init $DIR/certs --nodes a --hosts registry.example.com,10.0.0.1", "tls init $DIR/certs",
		"tls renew $DIR/certs --nodes b",
		"tls add-ca $DIR/certs", "tls drop-old-ca $DIR/certs", "tls renew $DIR/certs", "tls drop-old-ca $DIR/certs",
	)
	s.Golden("tls")
	for _, key := range []string{"ca-key.pem", "a-key.pem"} {
		if info, err := os.Stat(filepath.Join(s.Dir, "certs", key)); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v; want mode 0600", key, info, err)
		}
	}
}

func TestAddCA_ASecondOneKeepsTheCAThatWasDeployed(t *testing.T) {
	s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
	s.Must("tls init $DIR/certs")
	first := s.Must("tls add-ca $DIR/certs")
	if again := s.Exec("tls add-ca $DIR/certs"); again.Code != 0 || again.Stdout != first || again.Stderr == "" {
		t.Errorf("after\n%s\ngot %+v", first, again)
	}
	renewed := s.Must("tls renew $DIR/certs")
	if s.Must("tls add-ca $DIR/certs") == renewed {
		t.Error("a CA that is in use cannot be replaced")
	}
}
