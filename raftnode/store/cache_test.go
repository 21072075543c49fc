package store

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// countedReads is a log that notes which entries were read from it.
type countedReads struct {
	raft.LogStore
	read []uint64
}

func (c *countedReads) GetLog(index uint64, entry *raft.Log) error {
	c.read = append(c.read, index)
	return c.LogStore.GetLog(index, entry)
}

func TestCache_KeepsTheNewestEntriesThatFitIntoItsBytes(t *testing.T) {
	disk := &countedReads{LogStore: raft.NewInmemStore()}
	c, err := newCache(disk, 4, 100)
	if err != nil {
		t.Fatal(err)
	}
	var sizes []int
	for _, step := range []struct {
		size     int
		fromDisk []uint64
	}{
		{40, nil}, {40, nil}, {40, []uint64{1}}, {1, []uint64{1}}, {1, []uint64{1}}, {1, []uint64{1, 2}},
		{101, []uint64{1, 2, 3, 4, 5, 6, 7}}, {100, []uint64{1, 2, 3, 4, 5, 6, 7}},
	} {
		sizes = append(sizes, step.size)
		if err := c.StoreLog(&raft.Log{Index: uint64(len(sizes)), Data: make([]byte, step.size)}); err != nil {
			t.Fatal(err)
		}
		disk.read = nil
		for i, size := range sizes {
			var entry raft.Log
			if err := c.GetLog(uint64(i+1), &entry); err != nil || len(entry.Data) != size {
				t.Fatalf("entry %d has %d bytes, want %d: %v", i+1, len(entry.Data), size, err)
			}
		}
		if !slices.Equal(disk.read, step.fromDisk) {
			t.Errorf("after entries of %v bytes, %v came from disk, want %v", sizes, disk.read, step.fromDisk)
		}
	}
	if err := c.DeleteRange(8, 8); err != nil || c.GetLog(8, new(raft.Log)) == nil {
		t.Errorf("a deleted entry is still served: %v", err)
	}
}
