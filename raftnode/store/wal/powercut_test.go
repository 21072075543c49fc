package wal

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
)

// sector is what a disk writes whole or not at all.
const sector = 512

// TestPowerCut_AnySectorsOfAnAppendMayBeLost records a run of appends and cuts the power in each
// of them, with every subset of its unsynced sectors on the disk. The log must open with all
// acknowledged entries, and with the interrupted append whole or not at all.
func TestPowerCut_AnySectorsOfAnAppendMayBeLost(t *testing.T) {
	var manifest []byte
	dir := filepath.Join(t.TempDir(), "wal")
	l, err := Open(Options{Dir: dir, SegmentBytes: 1 << 20, Save: func(m []byte) error { manifest = m; return nil }})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := l.prepareTail(1); err != nil {
		t.Fatal(err)
	}
	path, scratch := filepath.Join(dir, span{}.name()), t.TempDir()
	synced, cuts := image(t, path), 0
	var written []*raft.Log
	for round, size := range []int{400, 1, 700, 130, 475, 60} {
		acknowledged, before := len(written), image(t, path)
		for range 3 {
			// Payloads of small numbers look like the headers of frames.
			data := bytes.Repeat([]byte{byte(round%3 + 1)}, size)
			written = append(written, &raft.Log{Index: uint64(len(written) + 1), Term: 1, Data: data})
		}
		if err := l.StoreLogs(written[acknowledged:]); err != nil {
			t.Fatal(err)
		}
		// At its sync the append has written its frames; the mark is still that of the one before.
		pending := image(t, path)
		copy(pending, before[:markPage])
		for _, disk := range partialWrites(synced, pending) {
			reopenAfterCut(t, Options{Dir: scratch, Manifest: manifest}, disk, written, acknowledged)
			cuts++
		}
		synced = pending
	}
	t.Logf("%d cuts", cuts)
}

// image is the part of a segment that the test fills, padded with zeros.
func image(t *testing.T, path string) []byte {
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	padded := make([]byte, markPage+32*sector)
	copy(padded, content)
	return padded
}

// partialWrites returns every mix of old and new sectors.
func partialWrites(before, after []byte) [][]byte {
	disks := [][]byte{before}
	for at := 0; at < len(after); at += sector {
		if bytes.Equal(before[at:at+sector], after[at:at+sector]) {
			continue
		}
		for _, disk := range disks {
			disk = bytes.Clone(disk)
			copy(disk[at:], after[at:at+sector])
			disks = append(disks, disk)
		}
	}
	return disks
}

func reopenAfterCut(t *testing.T, opts Options, disk []byte, written []*raft.Log, acknowledged int) {
	if err := os.WriteFile(filepath.Join(opts.Dir, span{}.name()), disk, 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := Open(opts)
	if err != nil {
		t.Fatalf("cut after entry %d: %v", acknowledged, err)
	}
	defer l.Close()
	last, _ := l.LastIndex()
	if int(last) != acknowledged && int(last) != len(written) {
		t.Fatalf("cut after entry %d: the log ends at %d", acknowledged, last)
	}
	for _, want := range written[:last] {
		var got raft.Log
		if err := l.GetLog(want.Index, &got); err != nil || !bytes.Equal(got.Data, want.Data) {
			t.Fatalf("cut after entry %d: entry %d differs (%v)", acknowledged, want.Index, err)
		}
	}
}
