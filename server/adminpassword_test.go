package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAdminPassword_TakesOnlyWhatItsOwnerCanType(t *testing.T) {
	path := filepath.Join(t.TempDir(), "password")
	for content, refusal := range map[string]string{
		"open sesame": "", "\ufeffopen sesame\r\n\r\n": "",
		"": "only line", "open\nsesame": "only line", "open sesame \n": "ends with a space", `"open sesame"`: "enclosed in quotes",
		"sesame": "fewer than the 8", strings.Repeat("sesame", 20): "1 to 72",
	} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := Options{AuthAdminPasswordFile: path, AuthMinPasswordLength: 8}.AdminPassword()
		if refusal == "" && got != "open sesame" || refusal != "" && (err == nil || !strings.Contains(err.Error(), refusal) || strings.Contains(err.Error(), "sesame")) {
			t.Errorf("%q: got %q, %v", content, got, err)
		}
	}
}
