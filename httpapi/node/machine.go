package node

import "github.com/prometheus/procfs"

// fromProc reads one file of /proc; ok is false where that is not possible.
func fromProc[T any](read func(procfs.FS) (T, error)) (value T, ok bool) {
	fs, err := procfs.NewDefaultFS()
	if err == nil {
		value, err = read(fs)
	}
	return value, err == nil
}

// LoadAverage is the machine's load of the last minute, -1 where it cannot be read.
func LoadAverage() float64 {
	load, ok := fromProc(procfs.FS.LoadAvg)
	if !ok {
		return -1
	}
	return load.Load1
}

// MemoryUsed is the share of the machine's memory that is in use, -1 where it cannot be read.
func MemoryUsed() float64 {
	m, ok := fromProc(procfs.FS.Meminfo)
	if !ok || m.MemTotal == nil || m.MemAvailable == nil || *m.MemTotal == 0 {
		return -1
	}
	return 1 - float64(*m.MemAvailable)/float64(*m.MemTotal)
}
