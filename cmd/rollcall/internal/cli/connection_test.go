package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
)

func TestResolve_SavedTokenGoesToItsOwnClusterOnly(t *testing.T) {
	for _, name := range Environment() {
		t.Setenv(name, "")
	}
	t.Setenv(contexts.EnvFile, filepath.Join(t.TempDir(), "contexts.json"))
	err := contexts.Update(func(f *contexts.File) error {
		f.Current = "prod"
		f.Contexts["prod"] = contexts.Context{Addrs: []string{"https://p:8848"}, CAFile: "ca", User: "ann", Token: "P"}
		f.Contexts["test"] = contexts.Context{Addrs: []string{"http://t:8848"}, Token: "T"}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, env, addr, token string }{
		{"", "", "https://p:8848", "P"},
		{"--addr p", "", "p", "P"},
		{"--addr http://p:8848", "", "http://p:8848", ""},
		{"--addr p,other", "", "p", ""},
		{"", "ROLLCALL_ADDR=other", "other", ""},
		{"--addr p", "ROLLCALL_ADDR=other", "p", "P"},
		{"--context test", "ROLLCALL_ADDR=other", "http://t:8848", "T"},
		{"--context test --addr new", "", "new", "T"},
		{"--addr other", "ROLLCALL_CONTEXT=test", "other", ""},
		{"", "ROLLCALL_CONTEXT=test", "http://t:8848", "T"},
		{"--user bob", "", "https://p:8848", ""},
		{"", "ROLLCALL_TOKEN=E", "https://p:8848", "E"},
	} {
		t.Run(c.env+" "+c.args, func(t *testing.T) {
			if name, value, found := strings.Cut(c.env, "="); found {
				t.Setenv(name, value)
			}
			flags := connectionFlags()
			if err := flags.Parse(strings.Fields(c.args)); err != nil {
				t.Fatal(err)
			}
			if cfg, _, err := resolve(flags); err != nil || cfg.Addrs[0] != c.addr || cfg.Token != c.token {
				t.Errorf("%+v, %v; want %s with token %q", cfg, err, c.addr, c.token)
			}
		})
	}
}
