package configs

import (
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
)

func maskingSecrets(s shell) {
	const text = "url: mysql://shop:s3cr3t-a@db\npassword: s3cr3t-"
	s.set("db.yaml", text+"b\n")
	s.set("db.yaml", text+"c\n")
	s.set("other.yaml", "token: s3cr3t-d\n")
	s.write("masked/"+group+"/db.yaml", text+"e\n", "masked/"+group+"/other.yaml", "token: s3cr3t-f\n", "editor", `#!/bin/sh`+"\n"+`echo '# more' >>"$1"`)
	s.T.Setenv("EDITOR", filepath.Join(s.Dir, "editor"))
	for _, line := range []string{"diff db.yaml", "diff -f $DIR/masked", "apply $DIR/masked --dry-run --diff", "edit db.yaml"} {
		r := s.Exec("configs " + line)
		if all := r.Stdout + r.Stderr; strings.Contains(all, "s3cr3t") || !strings.Contains(all, " url: mysql://shop:"+secrets.Mask+"@db\n") ||
			strings.Count(r.Stderr, "--show-secrets") != 1 {
			s.T.Errorf("%s:\n%s", line, all)
		}
	}
	s.prints("configs diff -f $DIR/masked", cli.ExitDiffers, "-token: "+secrets.Mask+"\n+token: "+secrets.Mask+"\n")
	for _, flag := range []string{"--show-secrets", "-o json", "-o yaml"} {
		if r := s.prints("configs diff -f $DIR/masked "+flag, cli.ExitDiffers, "s3cr3t-d", "s3cr3t-f"); strings.Contains(r.Stderr, secrets.Mask) {
			s.T.Errorf("%s: %s", flag, r.Stderr)
		}
	}
	maskingSpecifications(s)
	countingMaskedLines(s)
}

func countingMaskedLines(s shell) {
	const text = "password: s3cr3t-a\nbypass-paths: /health\n"
	s.set("gate.yaml", text)
	for changed, want := range map[string]string{
		strings.Replace(text, "/health", "/**", 1): "are masked as " + secrets.Mask + "; --show-secrets",
		strings.Replace(text, "-a", "-b", 1):       "are masked in 2 changed lines; --show-secrets shows them.",
		text + "token: s3cr3t-c\n":                 "are masked in 1 changed line; --show-secrets shows them.",
	} {
		s.write("gate/"+group+"/gate.yaml", changed)
		for _, line := range []string{"diff gate.yaml -f $DIR/gate/" + group + "/gate.yaml", "apply $DIR/gate --dry-run --diff"} {
			r := s.Exec("configs " + line)
			if !strings.Contains(r.Stderr, want) || !strings.Contains(r.Stdout, "bypass-paths: /health") {
				s.T.Errorf("%s lacks %q:\n%s%s", line, want, r.Stdout, r.Stderr)
			}
		}
	}
}

func maskingSpecifications(s shell) {
	const text = `{"args":["--token","s3cr3t-N"],"env":{"REPO_PAT":"s3cr3t-N"},` + "\n" + `"inputs":[{"isSecret":true,"default":"s3cr3t-N"}],"port":N}` + "\n"
	for _, version := range []string{"1", "2"} {
		s.write("ai/mcp-server/m.json", strings.ReplaceAll(text, "N", version))
		s.Must("configs apply $DIR/ai --yes")
	}
	s.write("ai/mcp-server/m.json", strings.ReplaceAll(text, "N", "3"), "editor", "#!/bin/sh\n"+`echo >>"$1"`)
	for _, line := range []string{"diff m.json -g mcp-server", "diff -f $DIR/ai", "apply $DIR/ai --dry-run --diff", "edit m.json -g mcp-server"} {
		r := s.Exec("configs " + line)
		if all := r.Stdout + r.Stderr; strings.Contains(all, "s3cr3t") || !strings.Contains(all, `"port":2`) {
			s.T.Errorf("%s:\n%s", line, all)
		}
	}
}

func TestMaskSecrets_ChangesOnlyTheSecretsOfAnyDiff(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	changedSecret := regexp.MustCompile(`(?m)^[-+].*S`)
	entries := []string{"a: 1\n", "b: 2\n", "\n", "c: 3\r\n", "pwd: S\n", "secret: |\n" + strings.Repeat("  S\n", 9), "token:\n- S\n"}
	for range 500 {
		var from, to string
		for range r.IntN(40) {
			entry, where := entries[r.IntN(len(entries))], r.IntN(12)
			if where != 0 {
				from += entry
			}
			if where != 1 {
				to += entry
			}
		}
		if r.IntN(3) == 0 {
			to = strings.TrimSuffix(to, "\n")
		}
		diff, err := unified(side{content: from}, side{content: to})
		if err != nil {
			t.Fatal(err)
		}
		exact := diff.String()
		var masked maskedLines
		maskSecrets(diff, &masked, from, to)
		if diff.String() != strings.ReplaceAll(exact, "S", secrets.Mask) {
			t.Fatalf("%s\nbecame\n%s", exact, diff)
		}
		changed := len(changedSecret.FindAllString(exact, -1))
		if want := (maskedLines{changed, strings.Count(exact, "S") - changed}); masked != want {
			t.Fatalf("counted %+v, want %+v in\n%s", masked, want, exact)
		}
	}
}
