package store

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

func TestSnapshots_RemovalLeavesOtherUsersOfTheFileWhole(t *testing.T) {
	const size = 2*syncEvery + 1
	dir := t.TempDir()
	s, err := openSnapshots(Options{Dir: dir, Retain: 1, Log: hclog.NewNullLogger()})
	if err != nil {
		t.Fatal(err)
	}
	take := func(index uint64) string {
		t.Helper()
		sink, err := s.Create(1, index, 1, raft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := sink.Write(make([]byte, size)); err != nil {
			t.Fatal(err)
		}
		if err := sink.Close(); err != nil {
			t.Fatal(err)
		}
		return sink.ID()
	}
	_, reader, err := s.Open(take(1))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	link := filepath.Join(dir, "link")
	if err := os.Link(filepath.Join(s.dir, take(2), stateFile), link); err != nil {
		t.Fatal(err)
	}
	take(3)
	take(4)
	if n, err := io.Copy(io.Discard, reader); n != size {
		t.Errorf("the reader got %d of %d bytes: %v", n, size, err)
	}
	if linked, err := os.ReadFile(link); len(linked) != size {
		t.Errorf("the link has %d of %d bytes: %v", len(linked), size, err)
	}
	if left, err := os.ReadDir(s.dir); len(left) != 1 {
		t.Errorf("%d snapshots are left: %v", len(left), err)
	}
}
