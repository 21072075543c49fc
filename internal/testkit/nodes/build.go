package nodes

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Build makes the binary in dir and returns its path; where the environment names one in
// ROLLCALL_BINARY, it returns that. The go command's cache makes a second build quick.
func Build(dir string) (string, error) {
	if made := os.Getenv("ROLLCALL_BINARY"); made != "" {
		if _, err := os.Stat(made); err != nil {
			return "", fmt.Errorf("the binary of ROLLCALL_BINARY: %w", err)
		}
		return made, nil
	}
	out := filepath.Join(dir, "rollcall")
	cmd := exec.Command("go", "build", "-o", out, "github.com/rollcall-io/rollcall/cmd/rollcall")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if text, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the binary: %w\n%s", err, text)
	}
	return out, nil
}
