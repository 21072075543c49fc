// Package audit records who logged in and who changed what over HTTP, as JSON lines in two files that
// rotate, and searches them. Each node records the requests that it took.
package audit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/printable"
)

// recentBytes bounds the records that stay in memory for queries, by their length in the file.
const recentBytes = 2 << 20

// Options say where the log is written and how much of it is kept.
type Options struct {
	// Path is the file. It and its directory are created with the first record, and again if they are moved or deleted.
	Path string
	// MaxMiB is the size at which the file rotates; Keep is the number of rotated files that stay.
	MaxMiB, Keep int
}

// Validate reports limits that cannot work, under the names of their flags.
func (o Options) Validate() error {
	if o.MaxMiB < 1 || o.MaxMiB > 1024 {
		return fmt.Errorf("--audit-log-size %d: must be from 1 to 1024", o.MaxMiB)
	}
	if o.Keep < 0 {
		return fmt.Errorf("--audit-log-keep %d: must not be negative", o.Keep)
	}
	return nil
}

// Log is the audit log of one node. It is safe for concurrent use.
type Log struct {
	node   string
	now    func() time.Time
	logger hclog.Logger
	// readers has an item for each search that reads files, for readTime at most.
	readers  chan struct{}
	readTime time.Duration

	mu              sync.Mutex
	changes, access journal
	limiter         limiter // of access
	last            time.Time
}

// journal is one file with its newest records.
type journal struct {
	path   string
	file   io.WriteCloser // nil after Close
	recent []*entry       // oldest first
	size   int
}

type entry struct {
	apiv1.AuditRecord
	size int
}

// Open loads the end of an existing log. It holds no resource until the first record.
func Open(o Options, node string, now func() time.Time, logger hclog.Logger) (*Log, error) {
	l := &Log{node: node, now: now, logger: logger, limiter: limiter{}, readers: make(chan struct{}, maxReaders), readTime: readTime}
	access := Options{Path: accessPath(o.Path), MaxMiB: o.MaxMiB, Keep: min(o.Keep, 1)}
	if err := cmp.Or(l.changes.open(o), l.access.open(access)); err != nil {
		return nil, fmt.Errorf("open the audit log: %w (--audit-log chooses another file)", err)
	}
	return l, nil
}

func (j *journal) open(o Options) error {
	j.path = o.Path
	j.file = &logFile{Options: o, stat: os.Stat}
	tail, err := readTail(o.Path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for line := range bytes.Lines(tail) {
		var r apiv1.AuditRecord
		if json.Unmarshal(line, &r) == nil { // the tail may begin inside a line
			j.remember(r, len(line))
		}
	}
	return nil
}

// readTail reads the last recentBytes of a file, and ends a line that a crash left unfinished.
func readTail(path string) ([]byte, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	tail, err := io.ReadAll(io.NewSectionReader(f, max(0, info.Size()-recentBytes), recentBytes))
	if err == nil && len(tail) > 0 && tail[len(tail)-1] != '\n' {
		_, _ = f.WriteString("\n") // a full disk must not keep the node from starting
	}
	return tail, err
}

// write stamps the records of one request, and appends them with one write. The change has happened by now, so records
// that the file does not take go to the node's log instead.
func (l *Log) write(records ...apiv1.AuditRecord) {
	if lines, err := l.append(records); err != nil {
		l.logger.Error("cannot write the audit log", "err", err, "record", strings.TrimSuffix(string(lines), "\n"))
	}
}

func (l *Log) append(records []apiv1.AuditRecord) (lines []byte, err error) {
	now := l.now().UTC()
	l.mu.Lock()
	defer l.mu.Unlock()
	j := &l.changes
	for _, r := range records {
		r.Node, r.Time = l.node, now
		if strings.HasPrefix(r.Action, accessPrefix) {
			j = &l.access
		}
		if j == &l.access && !l.limiter.admit(&r) {
			continue
		}
		// The time is the cursor, so it must rise; but a clock that was really set back is followed.
		if !r.Time.After(l.last) && l.last.Sub(r.Time) < time.Second {
			r.Time = l.last.Add(time.Nanosecond)
		}
		l.last = r.Time
		line, err := json.Marshal(r)
		if err != nil {
			return lines, err
		}
		line = printable.JSON(line) // people read the file with tail and grep
		j.remember(r, len(line))
		lines = append(append(lines, line...), '\n')
	}
	if len(lines) == 0 {
		return nil, nil
	}
	if j.file == nil {
		return lines, fs.ErrClosed
	}
	_, err = j.file.Write(lines)
	return lines, err
}

func (j *journal) remember(r apiv1.AuditRecord, size int) {
	j.recent, j.size = append(j.recent, &entry{r, size}), j.size+size
	for j.size > recentBytes {
		j.size -= j.recent[0].size
		j.recent[0], j.recent = nil, j.recent[1:]
	}
}

// Close closes the files. A nil Log has nothing to close.
func (l *Log) Close() error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	changes, access := l.changes.file, l.access.file
	l.changes.file, l.access.file = nil, nil
	l.mu.Unlock()
	if changes == nil {
		return nil
	}
	return errors.Join(changes.Close(), access.Close())
}
