package configs

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// readFile reads a file, or for "-" standard input, of at most limit bytes.
func (s session) readFile(ctx context.Context, path string, limit int) ([]byte, error) {
	in := s.Cmd.InOrStdin()
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, cli.Usagef("%w", err)
		}
		defer f.Close()
		in = f
	}
	return readAll(ctx, in, path, limit)
}

func readAll(ctx context.Context, in io.Reader, path string, limit int) ([]byte, error) {
	raw, err := cli.Interruptible(ctx, func() ([]byte, error) { return input.ReadAll(in, limit) })
	switch {
	case errors.Is(err, input.ErrTooLarge):
		return nil, cli.Usagef("%s is larger than the limit of %s", fileName(path), humanize.IBytes(uint64(limit)))
	case err != nil && ctx.Err() == nil:
		return nil, cli.Usagef("%s: %w", fileName(path), err)
	}
	return raw, err
}

func fileName(path string) string {
	if path == "-" {
		return "standard input"
	}
	return path
}

// readContent reads the text of a configuration from a file or from standard input.
func (s session) readContent(ctx context.Context, path string) (string, error) {
	raw, err := s.readFile(ctx, path, config.MaxContent)
	if err != nil {
		return "", err
	}
	return s.content(path, raw)
}

// content is the exact text of a file. Nothing is converted, since clients compare checksums.
func (s session) content(path string, raw []byte) (string, error) {
	text := string(raw)
	switch {
	case strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff") || 4*strings.Count(text, "\x00") > len(text):
		return "", cli.Usagef("%s is UTF-16, not UTF-8: save it as UTF-8, or convert it with iconv -f UTF-16 -t UTF-8", fileName(path))
	case !utf8.ValidString(text):
		lines := 1
		for line := range strings.Lines(text) {
			if !utf8.ValidString(line) {
				break
			}
			lines++
		}
		return "", cli.Usagef("%s is not UTF-8 at line %d: convert it, for example with iconv -f GBK -t UTF-8", fileName(path), lines)
	case strings.TrimSpace(strings.TrimPrefix(text, input.Mark)) == "":
		return "", cli.Usagef("%s is blank: a configuration needs some content", fileName(path))
	case strings.HasPrefix(text, input.Mark):
		s.Note("%s begins with a byte order mark. It is kept, and some clients read it as part of the first key.", fileName(path))
	}
	return text, nil
}

// writeText prints exact bytes, except to a terminal, which would act on control characters.
func writeText(w io.Writer, text string) error {
	if cli.IsTerminal(w) {
		text = forTerminal(text)
	}
	_, err := io.WriteString(w, text)
	return err
}

// forTerminal escapes all but tabs and line ends, and ends the last line.
func forTerminal(text string) string {
	var b strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(text, "\r\n", "\n")) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i := range cells {
			cells[i] = output.Escape(cells[i])
		}
		b.WriteString(strings.Join(cells, "\t") + "\n")
	}
	return b.String()
}

func errEncrypted(k apiv1.ConfigKey) error {
	return cli.Usagef("%s is encrypted by Nacos' plug-in, which runs in the client: publish it from a client that has the plug-in", name(k))
}
