//go:build unix

package restart

import (
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// walkModes visits dir and everything below it.
func walkModes(t *testing.T, dir string, visit func(path string, mode fs.FileMode) error) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		return visit(path, info.Mode())
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A new kind of file in the data directory fails here until raftnode/store/private.go lists it.
func TestDataDirectory_IsPrivateAndBecomesSoAgain(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, func(o *server.Options) {
			o.SnapshotEntries = 1
			o.SnapshotInterval = time.Second
		})
		m := c.Members()[0]
		wantPrivate := func(path string, mode fs.FileMode) error {
			if mode&0o077 != 0 {
				t.Errorf("%s has the mode %s", path, mode)
			}
			return nil
		}
		m.Must(t, http.MethodPost, "/nacos/v1/cs/configs", "group=g&dataId=db&content=secret")
		c.Until("a snapshot and an audit log", func() bool {
			snapshots, _ := filepath.Glob(filepath.Join(m.Dir, "snapshots", "*[0-9]"))
			logs, _ := filepath.Glob(filepath.Join(m.Dir, "audit", "*"))
			return len(snapshots) > 0 && len(logs) > 0
		})
		m.Stop()
		walkModes(t, m.Dir, wantPrivate)

		walkModes(t, m.Dir, func(path string, mode fs.FileMode) error { return os.Chmod(path, mode|0o066) })
		m.Start()
		c.WaitReady()
		m.Stop()
		walkModes(t, m.Dir, wantPrivate)
	})
}
