package replay

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed runtime.go.txt
var runtimeFile []byte

//go:embed maps.go.txt
var mapsFile []byte

// Overlay is the content of a file for the go command's flag -overlay.
type Overlay struct {
	// Replace maps the path of a source file to that of the file which is compiled in its place.
	Replace map[string]string
}

// Write stores the overlay in dir, and returns the value for -overlay.
func (o Overlay) Write(dir string) (path string, err error) {
	text, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, text, 0o644)
}

// installation is what `go env` says.
type installation struct{ GOROOT, GOMODCACHE, GOMOD, GOVERSION, GOARCH string }

// NewOverlay derives the files for exact replay from the installed Go, and writes them below dir.
// An error says why the overlay does not fit this Go. The working directory must be in the repository.
func NewOverlay(dir string) (Overlay, error) {
	text, err := exec.Command("go", "env", "-json").Output()
	if err != nil {
		return Overlay{}, fmt.Errorf("go env: %w", err)
	}
	var in installation
	if err := json.Unmarshal(text, &in); err != nil {
		return Overlay{}, fmt.Errorf("go env: %w", err)
	}
	o, err := in.overlay(dir)
	if err != nil {
		return Overlay{}, fmt.Errorf("the overlay for exact replay does not fit %s: %w", in.GOVERSION, err)
	}
	return o, nil
}

func (in installation) overlay(dir string) (Overlay, error) {
	if in.GOARCH != "amd64" && in.GOARCH != "arm64" {
		return Overlay{}, fmt.Errorf("it is written for amd64 and arm64, not for %s", in.GOARCH)
	}
	if strings.HasPrefix(in.GOROOT, in.GOMODCACHE+string(filepath.Separator)) {
		return Overlay{}, errors.New("this toolchain was downloaded into the module cache, where the go command allows no overlay. " +
			"Install Go in the ordinary way, and set GOTOOLCHAIN=local")
	}
	source := filepath.Join(in.GOROOT, "src")
	texts := map[string][]byte{
		filepath.Join(source, "runtime", "replay.go"):                     runtimeFile,
		filepath.Join(source, "internal", "runtime", "maps", "replay.go"): mapsFile,
	}
	err := errors.Join(applyAll(runtimeEdits, source, texts), applyAll(ownEdits, filepath.Dir(in.GOMOD), texts))
	if err != nil {
		return Overlay{}, err
	}
	o := Overlay{Replace: map[string]string{}}
	for path, text := range texts {
		o.Replace[path] = filepath.Join(dir, filepath.Base(filepath.Dir(path))+"-"+filepath.Base(path))
		if err := os.WriteFile(o.Replace[path], text, 0o644); err != nil {
			return Overlay{}, err
		}
	}
	return o, nil
}

// applyAll adds the edited files below root to texts. Its error names every edit that does not fit.
func applyAll(edits []edit, root string, texts map[string][]byte) error {
	var misfits []error
	for _, e := range edits {
		path := filepath.Join(root, e.file)
		if texts[path] == nil {
			text, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			texts[path] = text
		}
		edited, err := e.apply(texts[path])
		if err != nil {
			misfits = append(misfits, err)
			continue
		}
		texts[path] = edited
	}
	return errors.Join(misfits...)
}
