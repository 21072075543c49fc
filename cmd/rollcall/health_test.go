package main

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
)

func TestHealth_CertificateSettings(t *testing.T) {
	ready := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "ready", r.Header.Get("Authorization"))
	})
	plain, secure, dir := httptest.NewServer(ready), httptest.NewTLSServer(ready), t.TempDir()
	t.Cleanup(plain.Close)
	t.Cleanup(secure.Close)
	names := strings.NewReplacer("PLAIN", plain.Listener.Addr().String(), "SECURE", secure.Listener.Addr().String(), "DIR", dir)
	for name, content := range map[string]string{
		"ca":     string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})),
		"saved":  `{"current":"prod","contexts":{"prod":{"addresses":["https://SECURE"],"caFile":"DIR/ca","token":"secret"}}}`,
		"broken": "{",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(names.Replace(content)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		env, args string
		code      int
		says      string
	}{
		{"", "--addr https://SECURE", 1, "certificate"},
		{"", "--addr SECURE --ca-file DIR/ca", 0, "ready\n"},
		{"", "--addr SECURE,SECURE --ca-file DIR/ca", 0, "ready\n"},
		{"CA_FILE=DIR/ca ADDR=SECURE", "", 0, "ready\n"},
		{"CONTEXTS_FILE=DIR/saved", "--addr SECURE", 0, "ready\n"},
		{"CONTEXTS_FILE=DIR/saved ADDR=127.0.0.1:1", "--context prod", 0, "ready\n"},
		{"CONTEXTS_FILE=DIR/saved", "--context test", 2, "test"},
		{"", "--addr PLAIN --ca-file DIR/ca", 1, "HTTP response to HTTPS"},
		{"", "--addr SECURE --ca-file DIR/absent", 2, "--ca-file"},
		{"CA_FILE=DIR/absent", "--addr https://SECURE", 1, "--ca-file"},
		// A probe of a plain port, in a container whose environment is meant for other commands.
		{"CA_FILE=DIR/ca ADDR=PLAIN", "", 0, "ready\n"},
		{"CA_FILE=DIR/absent ADDR=PLAIN", "", 0, "ready\n"},
		{"CONTEXTS_FILE=DIR/broken ADDR=PLAIN", "", 0, "ready\n"},
		{"CONTEXTS_FILE=DIR/saved CONTEXT=test ADDR=PLAIN", "", 0, "ready\n"},
	} {
		t.Run(c.env+" "+c.args, func(t *testing.T) {
			for _, name := range cli.Environment() {
				t.Setenv(name, "")
			}
			t.Setenv(contexts.EnvFile, filepath.Join(dir, "absent"))
			for pair := range strings.FieldsSeq(names.Replace(c.env)) {
				name, value, _ := strings.Cut(pair, "=")
				t.Setenv("ROLLCALL_"+name, value)
			}
			var out bytes.Buffer
			if code := run(t.Context(), strings.Fields("health "+names.Replace(c.args)), &out, &out); code != c.code || !strings.Contains(out.String(), c.says) {
				t.Errorf("exit %d, want %d and %q: %s", code, c.code, c.says, out.String())
			}
		})
	}
}
