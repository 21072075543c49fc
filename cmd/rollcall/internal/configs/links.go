package configs

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// volumeFolder matches the folders in which Kubernetes keeps the files of a ConfigMap volume.
var volumeFolder = regexp.MustCompile(`^\.\.(data$|\d{4}_\d\d_\d\d_)`)

// checkLink refuses a link that leads into a hidden path, such as .git/config with a CI system's token.
// inner must resolve within root.
func (s session) checkLink(root *os.Root, inner string, kind fs.FileMode) error {
	if kind.IsRegular() || kind.IsDir() || s.Allows(cli.StopHiddenLink) {
		return nil
	}
	shown := filepath.Join(root.Name(), inner)
	target, err := resolve(root, inner)
	if err != nil {
		return cli.Usagef("%s: %w", shown, err)
	}
	names := slices.DeleteFunc(strings.Split(target, "/"), volumeFolder.MatchString)
	hidden := func(name string) bool { return strings.HasPrefix(name, ".") && name != "." }
	if path.Join(names...) == inner || !slices.ContainsFunc(names, hidden) {
		return nil
	}
	return cli.Usagef("%s is a link into the hidden path %s, which may hold secrets: remove the link, or add --allow %s", shown, target, cli.StopHiddenLink)
}

// resolve is the path without links, from the root.
func resolve(root *os.Root, inner string) (string, error) {
	top, err := filepath.EvalSymlinks(root.Name())
	if err != nil {
		return "", err
	}
	target, err := filepath.EvalSymlinks(filepath.Join(top, inner))
	if err != nil {
		return "", err
	}
	target, err = filepath.Rel(top, target)
	return filepath.ToSlash(target), err
}
