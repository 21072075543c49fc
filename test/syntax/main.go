// Command syntax compares the syntax check with Spring's own loaders. test/syntax/run starts it, with the command
// line of Judge.java as its arguments.
package main

import (
	"bytes"
	"embed"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
)

//go:embed samples
var sampleFiles embed.FS

var formats = []string{"yaml", "json", "xml", "properties"}

// trial is a sample, intact or with a slip.
type trial struct {
	name, content string
	slip          string
	// changed is the first line that differs from the sample.
	changed string
}

func (t trial) format() string { return strings.TrimPrefix(path.Ext(t.name), ".") }

func main() {
	seed := flag.Uint64("seed", 1, "chooses the slips")
	count := flag.Int("slips", 20_000, "how many different slips to try")
	verbose := flag.Bool("v", false, "also list the warnings about contents that load")
	flag.Parse()
	if flag.NArg() == 0 {
		log.Fatal("no judge: start this with test/syntax/run")
	}
	intact, err := samples()
	if err != nil {
		log.Fatal(err)
	}
	trials := slices.Concat(intact, slipped(intact, *seed, *count))
	verdicts, err := judge(flag.Args(), trials)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("seed %d, %d intact files, %d slips\n", *seed, len(intact), *count)
	if err := compare(trials, verdicts, *verbose); err != nil {
		log.Fatal(err)
	}
}

// samples returns each file as it is, with CRLF, and with a byte order mark.
func samples() (all []trial, err error) {
	names, err := fs.Glob(sampleFiles, "samples/*")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		data, err := sampleFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		for _, content := range []string{string(data), strings.ReplaceAll(string(data), "\n", "\r\n"), "\ufeff" + string(data)} {
			all = append(all, trial{name: path.Base(name), content: content})
		}
	}
	return all, nil
}

// slipped returns different contents with one slip each, equally many of each format.
func slipped(intact []trial, seed uint64, count int) (all []trial) {
	r, seen := rand.New(rand.NewPCG(seed, 0)), map[string]bool{}
	for _, t := range intact {
		seen[t.content] = true
	}
	for len(all) < count {
		t, s := intact[r.IntN(len(intact))], slips[r.IntN(len(slips))]
		if t.format() != formats[len(all)%len(formats)] {
			continue
		}
		if content := s.apply(r, t.content); !seen[content] {
			seen[content] = true
			all = append(all, trial{t.name, content, s.name, changedLine(t.content, content)})
		}
	}
	return all
}

func changedLine(before, after string) string {
	same := 0
	for same < min(len(before), len(after)) && before[same] == after[same] {
		same++
	}
	start := strings.LastIndexByte(after[:same], '\n') + 1
	line, _, _ := strings.Cut(after[start:], "\n")
	return fmt.Sprintf("line %d %q", 1+strings.Count(after[:start], "\n"), line)
}

// judge returns Spring's verdict on each trial: "loads", or "fails" and the reason.
func judge(command []string, trials []trial) ([]string, error) {
	var in bytes.Buffer
	for _, t := range trials {
		fmt.Fprintln(&in, t.format(), base64.StdEncoding.EncodeToString([]byte(t.content)))
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdin, cmd.Stderr = &in, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("the judge: %w", err)
	}
	verdicts := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
	if len(verdicts) != len(trials) {
		return nil, fmt.Errorf("%d verdicts on %d contents", len(verdicts), len(trials))
	}
	return verdicts, nil
}

type outcome int

const (
	silent outcome = iota // or only a note
	warned
	refused // by an error, or as a text that Spring cannot load
)

func examine(t trial) (outcome, string) {
	report := configsyntax.Examine(t.name, "", t.content)
	if report.Err != nil {
		return refused, report.Err.Error()
	}
	for _, f := range report.Findings {
		if f.Fatal && strings.HasPrefix(f.Message, "Spring cannot load") {
			return refused, f.Message
		}
	}
	for _, f := range report.Findings {
		if !f.Note {
			return warned, f.Message
		}
	}
	return silent, ""
}

// tally counts slips by Spring's verdict and the check's outcome.
type tally struct{ fail, load [refused + 1]int }

func sum(counts [refused + 1]int) int { return counts[silent] + counts[warned] + counts[refused] }

func (t tally) caught() float64 { return 100 - 100*float64(t.fail[silent])/float64(sum(t.fail)) }

func (t tally) noise() float64 { return 100 * float64(t.load[warned]) / float64(sum(t.load)) }

// compare prints the disagreements and the figures, and returns the goals that are missed.
func compare(trials []trial, verdicts []string, verbose bool) (missed error) {
	tallies := map[string]tally{}
	for i, t := range trials {
		loads := verdicts[i] == "loads"
		got, message := examine(t)
		if t.slip == "" {
			if !loads || got != silent {
				missed = errors.Join(missed, fmt.Errorf("intact %s: Spring %s; the check: %q", t.name, verdicts[i], message))
			}
			continue
		}
		if !loads && got == silent || loads && (got == refused || got == warned && verbose) {
			fmt.Printf("%s, %s, %s: Spring %.200s; the check: %q\n", t.name, t.slip, t.changed, verdicts[i], message)
		}
		for _, row := range []string{t.format(), "all"} {
			counts := tallies[row]
			if loads {
				counts.load[got]++
			} else {
				counts.fail[got]++
			}
			tallies[row] = counts
		}
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "\tfail in Spring\trefused\twarned\tmissed\tcaught\tload in Spring\trefused\twarned\t\t")
	for _, row := range append(slices.Clone(formats), "all") {
		t := tallies[row]
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%.2f%%\t%d\t%d\t%d\t%.2f%%\t\n", row,
			sum(t.fail), t.fail[refused], t.fail[warned], t.fail[silent], t.caught(), sum(t.load), t.load[refused], t.load[warned], t.noise())
	}
	if all := tallies["all"]; !(all.caught() >= 99 && all.load[refused] == 0 && all.noise() <= 5) {
		missed = errors.Join(missed, errors.New("want 99% of the failures caught, and of the rest none refused and at most 5% warned of"))
	}
	return errors.Join(missed, w.Flush())
}
