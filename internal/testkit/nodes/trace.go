package nodes

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Trace shows what a node has logged and which snapshots it has begun since some moment. It is
// cheap enough to poll every millisecond, and is for one goroutine.
type Trace struct {
	n      *Node
	offset int64
	logged []byte
	before []string
}

// Trace starts a trace now.
func (n *Node) Trace() *Trace {
	t := &Trace{n: n, before: n.snapshots()}
	if info, err := os.Stat(n.logFile()); err == nil {
		t.offset = info.Size()
	}
	return t
}

// Logged reports whether the node has logged one of the texts.
func (t *Trace) Logged(texts ...string) bool {
	if f, err := os.Open(t.n.logFile()); err == nil { // a node that never ran has no log
		more, _ := io.ReadAll(io.NewSectionReader(f, t.offset, 1<<30)) // the next call reads the rest
		t.logged, t.offset = append(t.logged, more...), t.offset+int64(len(more))
		f.Close()
	}
	return slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(t.logged, []byte(text)) })
}

// Snapshots counts the new snapshot directories, and those of them that are complete.
func (t *Trace) Snapshots() (begun, complete int) {
	for _, name := range t.n.snapshots() {
		if slices.Contains(t.before, name) {
			continue
		}
		begun++
		if !strings.HasSuffix(name, ".tmp") {
			complete++
		}
	}
	return begun, complete
}

func (n *Node) snapshots() (names []string) {
	entries, _ := os.ReadDir(filepath.Join(n.Dir, "snapshots")) // none before the first start
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}
