package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/transform"
)

// maxLine bounds a line, in bytes.
const maxLine = 4096

// ErrLine says that Lines has read a line and refuses it.
var ErrLine = errors.New("the answer")

// Lines reads answers to prompts, in UTF-8 or in UTF-16 with a mark. It never reads beyond the
// end of a line. The zero value is ready for use.
type Lines struct {
	// raw is all that has been read, because only its start has the mark.
	raw []byte
	// returned is how many bytes of its text the earlier calls have returned.
	returned int
}

// Next returns the next line of in without its end; at the end of input it is empty.
func (l *Lines) Next(in io.Reader) (string, error) {
	if err := l.readLine(in); err != nil {
		return "", err
	}
	text, err := Text(l.raw)
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrLine, err)
	}
	line := text[min(l.returned, len(text)):]
	l.returned = len(text)
	return strings.TrimSuffix(string(line), "\n"), nil
}

// readLine decodes anew after each byte. A streaming decoder waits for three bytes, and the answer y has two.
func (l *Lines) readLine(in io.Reader) error {
	next := make([]byte, 1)
	for range maxLine {
		if _, err := io.ReadFull(in, next); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		l.raw = append(l.raw, next[0])
		text, _, err := transform.Bytes(Decoder(), l.raw) // fails in the middle of a character
		if err == nil && bytes.HasSuffix(text, []byte("\n")) {
			return nil
		}
	}
	return fmt.Errorf("%w is longer than %d bytes", ErrLine, maxLine)
}
