package backups

import (
	"fmt"
	"io"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
)

// withProgress draws a bar while total bytes are read, if standard error is a terminal.
func withProgress(s *cli.Session, label string, from io.Reader, total int64) io.Reader {
	if total <= 0 || !cli.IsTerminal(s.Cmd.ErrOrStderr()) {
		return from
	}
	return io.TeeReader(from, &bar{to: s.Cmd.ErrOrStderr(), label: label, total: total})
}

// bar counts what is written to it, and redraws its line at each new percent.
type bar struct {
	to          io.Writer
	label       string
	done, total int64
	shown       int
}

func (b *bar) Write(p []byte) (int, error) {
	b.done += int64(len(p))
	if percent := int(min(100, 100*b.done/b.total)); percent != b.shown {
		b.shown = percent
		fmt.Fprint(b.to, "\r", output.Bar(b.label, percent, humanize.IBytes(uint64(b.total))))
		if percent == 100 {
			fmt.Fprintln(b.to)
		}
	}
	return len(p), nil
}
