package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
)

func TestExecute_EveryCommandReadsTheUsualForms(t *testing.T) {
	file := filepath.Join(t.TempDir(), "contexts.json")
	saved := "\ufeff{\"contexts\": {\"prod\": {\"addresses\": [\"n1\"], \"namespace\": \"shop\"}}}\r\n"
	if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(contexts.EnvFile, file+"\r")
	t.Setenv("ROLLCALL_CONTEXT", "prod\r")
	t.Setenv("ROLLCALL_STALE", "yes")
	t.Setenv(EnvPassword, "\ufeff two words \r\n")
	var got string
	cmd := &cobra.Command{Use: "try"}
	since, note := cmd.Flags().String("since", "", "a `time`"), cmd.Flags().String("note", "", "free `text`")
	Remote(cmd, func(_ context.Context, s *Session, _ []string) error {
		answer, err := s.AskSecret("")
		c := s.API.Config()
		got = fmt.Sprintf("%v %v %v %q %q %q %s %s", c.Addrs, c.Stale, c.Timeout, c.Password, answer, *note, *since, s.Saved.Namespace)
		return err
	})
	root := NewRoot(cmd)
	root.SetIn(strings.NewReader("\ufeffpass\r\n"))
	var out strings.Builder
	args := []string{"try", "--context", "prod", "--addr", "a, b:1,", "--timeout", "1d", "--since", "2d", "--note", " as typed \r"}
	want := `[http://a:8848 http://b:1] true 24h0m0s " two words " "pass" " as typed " 48h0m0s shop`
	if code := Execute(t.Context(), root, args, &out, &out); code != ExitOK || got != want {
		t.Errorf("exit %d, %s\ngot  %s\nwant %s", code, out.String(), got, want)
	}
}

func TestAcceptForms_SaysThatANumberIsOutOfRange(t *testing.T) {
	flags := (&cobra.Command{}).Flags()
	flags.Uint16("port", 0, "")
	flags.Int8("level", 0, "")
	AcceptForms(flags)
	for _, c := range [][2]string{{"port", "70000"}, {"port", "-1"}, {"level", "300"}} {
		if err := flags.Set(c[0], c[1]); err == nil || !strings.HasSuffix(err.Error(), "is negative or too large") {
			t.Errorf("--%s %s: %v", c[0], c[1], err)
		}
	}
}
