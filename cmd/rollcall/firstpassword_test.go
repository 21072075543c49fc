package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/raftnode/identity"
)

func TestCheck_RefusesAShortFirstPasswordOnlyForANewDirectory(t *testing.T) {
	file := folderOf(t, "password", "sesame") + "/password"
	for name, c := range map[string]struct {
		id   identity.Identity
		code int
		says string
	}{
		"empty":         {code: 1, says: "fewer than the 8 characters"},
		"never started": {id: identity.Identity{Node: "n1"}, code: 1, says: "fewer than the 8 characters"},
		"started":       {id: identity.Identity{Node: "n1", Started: true}, says: "valid"},
		"in a cluster":  {id: identity.Identity{Node: "n1", Cluster: "c"}, says: "valid"},
	} {
		dir := t.TempDir()
		if c.id.Node != "" {
			c.id.Format = identity.Format
			c.id.Incarnation = "1"
			if err := identity.Save(dir, c.id); err != nil {
				t.Fatal(err)
			}
		}
		var out bytes.Buffer
		code := run(t.Context(), []string{"serve", "--check", "--data-dir", dir, "--auth-admin-password-file", file}, &out, &out)
		if code != c.code || !strings.Contains(out.String(), c.says) {
			t.Errorf("%s: exit %d, want %d with %q", name, code, c.code, c.says)
		}
	}
}
