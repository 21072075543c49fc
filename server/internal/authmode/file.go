package authmode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// FileName is that of the file in the data directory with the name of the last decision that the node has seen.
// It is blank until then. Releases up to 1.4.0 wrote none.
const FileName = "auth-mode"

// readFile takes any other content for a blank one, which opens nothing.
func readFile(dir string) (mode account.AuthMode, found bool, err error) {
	content, err := os.ReadFile(filepath.Join(dir, FileName))
	if errors.Is(err, fs.ErrNotExist) {
		return account.AuthUnset, false, nil
	}
	if err != nil {
		return account.AuthUnset, false, fmt.Errorf("--data-dir: %w", err)
	}
	for mode := account.AuthOff; mode <= account.AuthOn; mode++ {
		if strings.TrimSpace(string(content)) == mode.String() {
			return mode, true, nil
		}
	}
	return account.AuthUnset, true, nil
}

func writeFile(dir string, mode account.AuthMode) error {
	err := atomicfile.WriteBytes(filepath.Join(dir, FileName), 0o600, []byte(mode.String()+"\n"))
	if err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	return nil
}
