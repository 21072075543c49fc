package clitest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
)

var update = flag.Bool("update", false, "rewrite the golden files")

type mask struct {
	pattern *regexp.Regexp
	with    string
}

// volatile masks what differs between any two runs.
var volatile = []mask{
	{regexp.MustCompile(`(?m)^! .* \.\.\. [\dhms]+\n`), ""}, // progress
	{regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)`), "<time>"},
	{regexp.MustCompile(`\b(\d+(\.\d+)?(ns|µs|ms|s|m|h|d))+\b`), "<duration>"},
	{regexp.MustCompile(`127\.\d+\.\d+\.\d+:\d+`), "<address>"},
	{regexp.MustCompile(`(?i)((index|revision|term|applied|seq)"?:? ?)\d+`), "${1}<n>"},
	{regexp.MustCompile(`([tT]ag"?: )\d{16}`), "${1}<n>"},
}

// columnGap separates two cells of a table.
var columnGap = regexp.MustCompile(`(\S)  +`)

// Mask replaces the matches of a regular expression in all later records; with may refer to
// groups as ${1}. Times, durations, loopback addresses, indexes, revisions, tags and terms are
// masked afterwards in any case.
func (s *Shell) Mask(pattern, with string) {
	s.masks = append(s.masks, mask{regexp.MustCompile(pattern), with})
}

// Replace is Mask for literal texts.
func (s *Shell) Replace(text, with string) {
	s.Mask(regexp.QuoteMeta(text), strings.ReplaceAll(with, "$", "$$"))
}

// Record adds a line and its masked result to the transcript. Lines of standard error begin
// with "! ". Tables are aligned anew, since masked values differ in width.
func (s *Shell) Record(line string, r Result) {
	text := r.Stdout
	for l := range strings.Lines(r.Stderr) {
		text += strings.TrimSpace("! "+l) + "\n"
	}
	for _, m := range slices.Concat(s.masks, volatile) {
		text = m.pattern.ReplaceAllString(text, m.with)
	}
	if r.Code != 0 {
		text += fmt.Sprintf("[exit %d]\n", r.Code)
	}
	w := tabwriter.NewWriter(&s.transcript, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "$ rollcall %s\n%s\n", line, columnGap.ReplaceAllString(text, "$1\t"))
	w.Flush()
}

// Golden compares the transcript with testdata/NAME.golden and starts a new one.
func (s *Shell) Golden(name string) {
	s.T.Helper()
	path, got := filepath.Join("testdata", name+".golden"), strings.TrimSuffix(s.transcript.String(), "\n")
	s.transcript.Reset()
	if *update {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			s.T.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			s.T.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		s.T.Fatalf("%v: run the test with -update", err)
	}
	gotLines, wantLines := strings.Split(got+"<end>", "\n"), strings.Split(string(want)+"<end>", "\n")
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			s.T.Errorf("%s:%d differs (-update rewrites it):\nwant %s\ngot  %s", path, i+1, wantLines[i],
				strings.Join(gotLines[i:min(i+8, len(gotLines))], "\n     "))
			return
		}
	}
}
