package nacosdump

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/transform"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// decode undoes gzip, and the UTF-16 that a redirection in Windows PowerShell writes.
func decode(from io.Reader, limit int64) (io.Reader, error) {
	in := bufio.NewReader(from)
	head, err := in.Peek(2)
	if bytes.Equal(head, []byte{0x1f, 0x8b}) {
		var unpacked io.Reader
		if unpacked, err = gzip.NewReader(in); err != nil {
			return nil, explainRead(err)
		}
		in = bufio.NewReader(unpacked)
		head, err = in.Peek(2)
	}
	if err != nil && err != io.EOF {
		return nil, explainRead(err)
	}
	if bytes.IndexByte(head, 0) >= 0 {
		return nil, fmt.Errorf("%w: it begins with a NUL byte, like UTF-16 without a byte order mark; save it as UTF-8", ErrSyntax)
	}
	return &bounded{from: transform.NewReader(in, input.Decoder()), limit: limit}, nil
}

func explainRead(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: its last bytes are missing", ErrTruncated)
	}
	if errors.Is(err, input.ErrDamaged) {
		return fmt.Errorf("%w: it %w", ErrSyntax, err)
	}
	return err
}

// bounded fails beyond a limit.
type bounded struct {
	from        io.Reader
	read, limit int64
}

func (b *bounded) Read(p []byte) (int, error) {
	n, err := b.from.Read(p)
	if b.read += int64(n); b.read > b.limit {
		return 0, fmt.Errorf("%w: it has more than %d bytes; dump it without the table his_config_info", ErrTooLarge, b.limit)
	}
	return n, explainRead(err)
}
