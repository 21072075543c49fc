package output

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgress(t *testing.T) {
	for name, c := range map[string]struct {
		terminal bool
		work     func(p *Progress, out io.Writer)
		want     string
	}{
		"quick work on a terminal": {true, func(p *Progress, _ io.Writer) {
			p.Of(1000, "item").Add(1000)
			synctest.Sleep(redrawEvery - time.Millisecond)
		}, ""},
		"quick work in a script": {false, func(p *Progress, _ io.Writer) {
			p.Of(1000, "item").Add(1000)
			synctest.Sleep(logEvery - time.Millisecond)
		}, ""},
		"one long request": {false, func(*Progress, io.Writer) {
			synctest.Sleep(2 * logEvery)
		}, "saving ... 5s\nsaving ... 10s\n"},
		"a transfer that starts again": {false, func(p *Progress, _ io.Writer) {
			p.OfBytes(2048).Write(make([]byte, 1024))
			synctest.Sleep(logEvery)
			p.OfBytes(2048).Write(make([]byte, 512))
			synctest.Sleep(logEvery)
		}, "saving [==========          ]  50% of 2.0 KiB ... 5s\nsaving [=====               ]  25% of 2.0 KiB ... 10s\n"},
		"a terminal ends with an empty line": {true, func(p *Progress, _ io.Writer) {
			synctest.Sleep(redrawEvery)
			p.Of(2, "item").Add(3)
			synctest.Sleep(redrawEvery)
		}, "\rsaving ... 0s\rsaving [====================] 100% of 2 items ... 1s\r" + strings.Repeat(" ", 52) + "\r"},
		"quick parts of long work": {false, func(p *Progress, out io.Writer) {
			for range 2 {
				part := p.ticker.Start(out, false, "reading")
				synctest.Sleep(3 * time.Second)
				part.End()
			}
			synctest.Sleep(logEvery)
		}, "reading ... 5s\nsaving ... 10s\n"},
		"a question is not overwritten": {true, func(p *Progress, out io.Writer) {
			synctest.Sleep(redrawEvery)
			resume := p.ticker.Pause()
			io.WriteString(out, "Go on?\n")
			synctest.Sleep(3 * redrawEvery)
			resume()
			synctest.Sleep(redrawEvery)
		}, "\rsaving ... 0s\r             \rGo on?\n\rsaving ... 2s\r             \r"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var out strings.Builder
				p := new(Ticker).Start(&out, c.terminal, "saving")
				c.work(p, &out)
				p.End()
				p.End()
				synctest.Sleep(time.Minute)
				if out.String() != c.want {
					t.Errorf("wrote %q, want %q", &out, c.want)
				}
			})
		})
	}
}
