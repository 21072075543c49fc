// Package contexts stores the clusters that a user works with: their addresses,
// certificates and login tokens, in one file that only the user can read.
package contexts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// EnvFile is the environment variable that moves the file.
const EnvFile = "ROLLCALL_CONTEXTS_FILE"

// Context says how to reach one cluster. File names are absolute.
type Context struct {
	Name      string    `json:"-"` // set by File.Get
	Addrs     []string  `json:"addresses"`
	Namespace string    `json:"namespace,omitempty"`
	CAFile    string    `json:"caFile,omitempty"`
	CertFile  string    `json:"certFile,omitempty"`
	KeyFile   string    `json:"keyFile,omitempty"`
	User      string    `json:"user,omitempty"`
	Token     string    `json:"token,omitempty"`
	Expires   time.Time `json:"expiresAt,omitzero"`
}

// File is the content of the contexts file.
type File struct {
	Current  string             `json:"current"`
	Contexts map[string]Context `json:"contexts"`
}

// Path is $ROLLCALL_CONTEXTS_FILE, or rollcall/contexts.json in the user's configuration
// directory. It is empty for a user without one, as in a container.
func Path() string {
	if path := os.Getenv(EnvFile); input.Trim(path) != "" {
		if meant, err := input.Path(path); err == nil {
			return meant
		}
		return path // Load says why
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "rollcall", "contexts.json")
}

// Load reads the file. A missing file has no contexts.
func Load() (File, error) {
	var f File
	if _, err := input.Path(os.Getenv(EnvFile)); err != nil {
		return f, fmt.Errorf("environment %s: %w", EnvFile, err)
	}
	raw, err := os.ReadFile(Path())
	if err == nil {
		err = f.parse(raw)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return File{}, fmt.Errorf("read %s: %w: repair or remove the file, or set %s", Path(), err, EnvFile)
	}
	if f.Contexts == nil {
		f.Contexts = map[string]Context{}
	}
	return f, nil
}

// parse ignores unknown fields, which a later release may have written.
func (f *File) parse(raw []byte) error {
	text, err := input.Text(raw)
	if err != nil || len(bytes.TrimSpace(text)) == 0 {
		return err
	}
	err = json.Unmarshal(text, f)
	line := func(offset int64) int { return 1 + bytes.Count(text[:min(int(offset), len(text))], []byte("\n")) }
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", line(bad.Offset), err)
	} else if bad, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("line %d: %s: unexpected %s", line(bad.Offset), cmp.Or(bad.Field, "top level"), bad.Value)
	} else if bad, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Errorf("line %d: expiresAt %q: must be a time such as 2030-01-02T15:04:05Z",
			line(int64(max(bytes.Index(text, []byte(bad.Value)), 0))), bad.Value)
	}
	return err
}

// Names returns the names of the contexts, sorted.
func (f File) Names() []string { return slices.Sorted(maps.Keys(f.Contexts)) }

// Get returns a context, or an error that lists the known ones.
func (f File) Get(name string) (Context, error) {
	c, found := f.Contexts[name]
	if !found {
		return c, fmt.Errorf("context %q is not among %q: create it with rollcall login NAME --addr HOST",
			name, f.Names())
	}
	c.Name = name
	return c, nil
}

// Update loads the file, calls change and, unless that fails, replaces the file atomically
// with mode 0600. Of two concurrent updates the later one wins.
func Update(change func(*File) error) error {
	if Path() == "" {
		return fmt.Errorf("this user has no configuration directory: set %s", EnvFile)
	}
	f, err := Load()
	if err != nil {
		return err
	}
	if err := change(&f); err != nil {
		return err
	}
	if err := f.save(Path()); err != nil {
		return fmt.Errorf("save the contexts: %w", err)
	}
	return nil
}

func (f File) save(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(path, 0o600, func(tmp *os.File) error {
		enc := json.NewEncoder(tmp)
		enc.SetIndent("", "  ")
		return enc.Encode(f)
	})
}
