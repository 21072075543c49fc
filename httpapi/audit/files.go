package audit

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"time"
)

const (
	// block is how much of a file is read at a time.
	block = 64 << 10
	// maxLine is more than any record takes. A longer line is skipped.
	maxLine = 8 << 20
	// noRecord is above every position.
	noRecord = ^uint64(0)
	// rotationLayout is the time in the name of a rotated file.
	rotationLayout = "2006-01-02T15-04-05.000"
)

// keptLines yields the lines of a log and of its rotated files, newest first. Unless before is 0 it skips most of
// those from that position on. A line is valid until the next. An error is the last item.
func keptLines(path string, before uint64) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		var current fs.FileInfo
		read := func(name string) bool {
			f, err := os.Open(name)
			if err != nil {
				if !errors.Is(err, fs.ErrNotExist) { // a rotation may just have removed it
					yield(nil, err)
					return false
				}
				return true
			}
			defer f.Close()
			info, err := f.Stat()
			switch {
			case err != nil:
				yield(nil, err)
				return false
			case current == nil:
				current = info
			case os.SameFile(current, info): // it was rotated while it was read
				return true
			}
			return linesBackward(f, seek(f, info.Size(), before), yield)
		}
		if !read(path) {
			return
		}
		rotated, err := rotatedFiles(path)
		if err != nil {
			yield(nil, err)
			return
		}
		for _, name := range slices.Backward(rotated) {
			if !read(name) {
				return
			}
		}
	}
}

// rotatedFiles are NAME-TIME-REASON.EXT beside NAME.EXT, oldest first. A name may also end in one of the suffixes.
func rotatedFiles(path string, suffixes ...string) (names []string, err error) {
	dir, ext := filepath.Dir(path), filepath.Ext(path)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		name := e.Name()
		for _, suffix := range suffixes {
			name = strings.TrimSuffix(name, suffix)
		}
		if filepath.Ext(name) == ".access" && ext != ".access" { // of the access log beside a path without an extension
			continue
		}
		rest, found := strings.CutPrefix(name, strings.TrimSuffix(filepath.Base(path), ext)+"-")
		if _, err := time.Parse(rotationLayout, rest[:min(len(rest), len(rotationLayout))]); found && err == nil && strings.HasSuffix(rest, ext) {
			names = append(names, filepath.Join(dir, e.Name()))
		}
	}
	return names, err
}

// oldestKept is the position of a log's oldest record that can be read, 0 without one.
func oldestKept(path string) uint64 {
	rotated, _ := rotatedFiles(path) // keptLines reports what cannot be read
	for _, name := range append(rotated, path) {
		f, err := os.Open(name)
		if err != nil {
			continue
		}
		_, at := recordAfter(f, 0, 2*maxLine)
		if f.Close(); at != noRecord {
			return at
		}
	}
	return 0
}

// seek returns an offset after which a file has no record that is older than a position.
func seek(f io.ReaderAt, size int64, before uint64) int64 {
	if before == 0 {
		return size
	}
	blocks := int((size + block - 1) / block)
	first := sort.Search(blocks, func(i int) bool {
		_, at := recordAfter(f, int64(i)*block, size)
		return at >= before
	})
	end, _ := recordAfter(f, min(int64(first)*block, size), size)
	return end
}

// recordAfter returns the offset and the position of the first record that begins after an offset, or at 0. Without
// one, or if it cannot be read, those are the end of the file and noRecord.
func recordAfter(f io.ReaderAt, offset, size int64) (start int64, at uint64) {
	r := bufio.NewReader(io.NewSectionReader(f, offset, size-offset))
	for whole := offset == 0; ; {
		part, err := r.ReadSlice('\n')
		if at, found := linePosition(part); whole && found {
			return offset, at
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return size, noRecord
		}
		offset, whole = offset+int64(len(part)), err == nil
	}
}

// linePosition reads the time with which a record begins.
func linePosition(line []byte) (uint64, bool) {
	rest, found := bytes.CutPrefix(line, []byte(`{"time":"`))
	text, _, _ := bytes.Cut(rest, []byte(`"`))
	var at time.Time
	if !found || at.UnmarshalText(text) != nil {
		return 0, false
	}
	return positionAt(at), true
}

// linesBackward yields the lines before an offset, the last one first, and reports whether the caller wants more.
func linesBackward(f io.ReaderAt, end int64, yield func([]byte, error) bool) bool {
	var buffer []byte // holds the end of a line whose start has not been read
	for end > 0 {
		if len(buffer) > maxLine {
			buffer = buffer[:0] // the start of this line will not parse
		}
		n, unfinished := int(min(end, int64(max(block, len(buffer))))), len(buffer)
		buffer = slices.Grow(buffer, n)[:n+unfinished]
		copy(buffer[n:], buffer[:unfinished])
		end -= int64(n)
		if _, err := f.ReadAt(buffer[:n], end); err != nil {
			yield(nil, err)
			return false
		}
		for i := bytes.LastIndexByte(buffer, '\n'); i >= 0; i = bytes.LastIndexByte(buffer, '\n') {
			if !yield(buffer[i+1:], nil) {
				return false
			}
			buffer = buffer[:i]
		}
	}
	return yield(buffer, nil)
}
