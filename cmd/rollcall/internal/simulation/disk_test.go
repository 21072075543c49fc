package simulation

import (
	"io/fs"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode"
)

// disk counts the faults of a node's disk that are in force. It outlasts the node's restarts.
type disk struct {
	low, full, failing, slow, hanging atomic.Int32
	kills                             atomic.Int32
}

const slowSync = 80 * time.Millisecond

func (d *disk) attach(o *raftnode.Options) {
	o.Disk = func(log raft.LogStore) raft.LogStore { return faultyLog{log, d, d.kills.Load()} }
	o.FreeSpace = func(string) (uint64, error) {
		switch {
		case d.full.Load() > 0:
			return 0, nil
		case d.low.Load() > 0:
			return 300 << 20, nil
		}
		return 100 << 30, nil
	}
}

// faultyLog has the disk's faults in its appends. Snapshots and votes still succeed.
type faultyLog struct {
	raft.LogStore
	disk  *disk
	kills int32 // when it was opened
}

func (l faultyLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l faultyLog) StoreLogs(entries []*raft.Log) error {
	for l.disk.hanging.Load() > 0 && l.disk.kills.Load() == l.kills { // what is left of a killed node must end
		time.Sleep(100 * time.Millisecond)
	}
	switch {
	case l.disk.full.Load() > 0:
		return &fs.PathError{Op: "write", Path: "log", Err: syscall.ENOSPC}
	case l.disk.failing.Load() > 0:
		return &fs.PathError{Op: "write", Path: "log", Err: syscall.EIO}
	case l.disk.slow.Load() > 0:
		time.Sleep(slowSync)
	}
	return l.LogStore.StoreLogs(entries)
}
