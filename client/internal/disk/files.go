package disk

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

const (
	// maxFiles and maxFile bound what is read of a directory.
	maxFiles = 10_000
	maxFile  = 64 << 20
	// maxFileName is below what file systems allow.
	maxFileName = 200
	// fileMode is for the owner alone: configurations and metadata may hold passwords.
	fileMode = 0o600
)

func namespaceDir(root, namespace string) string { return filepath.Join(root, fileName(namespace)) }

// fileName is a text as part of a path.
func fileName(text string) string {
	name := strings.ReplaceAll(url.PathEscape(text), ".", "%2E")
	if len(name) > maxFileName {
		name = fmt.Sprintf("%s-%016x", name[:maxFileName-20], snapshot.Hash(text))
	}
	return name
}

// listFile is where a list is in its directory.
func listFile(k snapshot.ListKey) string {
	text := k.Name.String()
	if k.Clusters != "" {
		text += "@@" + k.Clusters
	}
	return fileName(text) + ".json"
}

// readLists are the lists of a directory by what they say of themselves.
func readLists(dir string) map[snapshot.ListKey]snapshot.List {
	lists := map[snapshot.ListKey]snapshot.List{}
	entries, _ := os.ReadDir(dir) // what cannot be read is not there
	for _, e := range entries {
		if len(lists) == maxFiles {
			break
		}
		if l, err := readList(dir, e); err == nil {
			if name, err := naming.NormalName(naming.ServiceName{Name: l.Name}); err == nil {
				lists[snapshot.ListKey{Name: name, Clusters: l.Clusters}] = l
			}
		}
	}
	return lists
}

func readList(dir string, e fs.DirEntry) (snapshot.List, error) {
	info, err := e.Info()
	switch {
	case err != nil:
		return snapshot.List{}, err
	case !strings.HasSuffix(e.Name(), ".json") || !info.Mode().IsRegular() || info.Size() > maxFile:
		return snapshot.List{}, fs.ErrInvalid
	}
	b, err := os.ReadFile(filepath.Join(dir, e.Name()))
	if err != nil {
		return snapshot.List{}, err
	}
	return snapshot.ParseList(b)
}
