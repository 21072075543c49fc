package nacosdump

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"unicode/utf16"
	"unicode/utf8"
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
	var text io.Reader = in
	switch ascii := func(c byte) bool { return c > 0 && c < utf8.RuneSelf }; {
	case len(head) < 2:
	case head[0] == 0xff && head[1] == 0xfe, ascii(head[0]) && head[1] == 0:
		text = &utf16Reader{from: in, order: binary.LittleEndian}
	case head[0] == 0xfe && head[1] == 0xff, head[0] == 0 && ascii(head[1]):
		text = &utf16Reader{from: in, order: binary.BigEndian}
	}
	return &bounded{from: text, limit: limit}, nil
}

func explainRead(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: its last bytes are missing", ErrTruncated)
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

// utf16Reader returns UTF-8. It refuses damaged text, which the decoders of x/text would replace with U+FFFD.
type utf16Reader struct {
	from    io.Reader
	order   binary.ByteOrder
	unit    [2]byte
	decoded []byte
	err     error
}

func (u *utf16Reader) Read(p []byte) (int, error) {
	for u.err == nil && len(u.decoded) < len(p) {
		var r rune
		if r, u.err = u.rune(); u.err == nil {
			u.decoded = utf8.AppendRune(u.decoded, r)
		}
	}
	if len(u.decoded) == 0 {
		return 0, u.err
	}
	n := copy(p, u.decoded)
	u.decoded = append(u.decoded[:0], u.decoded[n:]...)
	return n, nil
}

func (u *utf16Reader) rune() (rune, error) {
	first, err := u.next()
	if err != nil || !utf16.IsSurrogate(first) {
		return first, err
	}
	second, err := u.next()
	if err == io.EOF {
		return 0, io.ErrUnexpectedEOF
	}
	r := utf16.DecodeRune(first, second)
	if err == nil && r == utf8.RuneError {
		err = fmt.Errorf("%w: its UTF-16 is damaged", ErrSyntax)
	}
	return r, err
}

func (u *utf16Reader) next() (rune, error) {
	_, err := io.ReadFull(u.from, u.unit[:])
	return rune(u.order.Uint16(u.unit[:])), err
}
