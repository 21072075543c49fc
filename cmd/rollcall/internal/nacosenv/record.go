package nacosenv

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// FileName is that of the record in the data directory. Earlier releases refuse an identity file with
// a field that they do not know, so it is a file of its own.
const FileName = "nacos-env.json"

// Record is what the variables have decided for good.
type Record struct {
	Auth        bool `json:"auth"`
	AwaitImport bool `json:"awaitImport"`
	// Protect begins a new cluster under empty-cluster protection.
	Protect bool `json:"protect,omitempty"`
}

// Load returns nil for a directory without a record. A damaged one is an error, since it may have turned accounts on.
func Load(dir string) (*Record, error) {
	path := filepath.Join(dir, FileName)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("--data-dir: %w", err)
	}
	r := new(Record)
	if err := json.Unmarshal(raw, r); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w. It says whether accounts are on: set --auth to true or false, and remove the file", path, err)
	}
	return r, nil
}

// Save makes the directory if needed. When it returns, the record survives a power cut.
func Save(dir string, r Record) error {
	raw, err := json.Marshal(r)
	if err == nil {
		err = atomicfile.MkdirAll(dir, 0o700)
	}
	if err == nil {
		err = atomicfile.WriteBytes(filepath.Join(dir, FileName), 0o600, append(raw, '\n'))
	}
	if err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	return nil
}
