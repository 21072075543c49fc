package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// maxLine bounds a line, in bytes.
const maxLine = 4096

// ErrLine says that Lines has read a line and refuses it.
var ErrLine = errors.New("the answer")

// Lines reads answers to prompts, in UTF-8 or in UTF-16 with a mark. It never reads beyond the
// end of a line. The zero value is ready for use.
type Lines struct {
	utf16Mark []byte
	marked    bool
}

// Next returns the next line of in without its end; at the end of input it is empty.
func (l *Lines) Next(in io.Reader) (string, error) {
	line := slices.Clone(l.utf16Mark)
	for b := make([]byte, 1); !l.complete(line); line = append(line, b[0]) {
		if len(line) >= maxLine {
			return "", fmt.Errorf("%w is longer than %d bytes", ErrLine, maxLine)
		}
		if _, err := io.ReadFull(in, b); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return "", err
		}
	}
	l.marked = bytes.HasPrefix(line, []byte(Mark))
	text, err := Text(line)
	if err != nil {
		return "", fmt.Errorf("%w is not UTF-8 text", ErrLine)
	}
	return strings.TrimSuffix(string(text), "\n"), nil
}

// Marked reports whether the last line began with a UTF-8 byte order mark.
func (l *Lines) Marked() bool { return l.marked }

func (l *Lines) complete(line []byte) bool {
	for mark, end := range map[string]string{"\xff\xfe": "\n\x00", "\xfe\xff": "\x00\n"} {
		if bytes.HasPrefix(line, []byte(mark)) {
			l.utf16Mark = []byte(mark)
			return len(line)%2 == 0 && bytes.HasSuffix(line, []byte(end))
		}
	}
	return bytes.HasSuffix(line, []byte("\n"))
}
