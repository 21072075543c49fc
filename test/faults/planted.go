package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

// A planted fault is a unified diff with a head of lines
//
//	what: what the fault does
//	catch: package.TestName that must fail with it
//	simulation: rules of the judge, of which some seed must break one
//	sites: 2, if those are the seeds with two linked clusters
//
// A fault has no simulation line if the simulation cannot reach it: it needs a route that the model clients do not
// use, a pause or a race of milliseconds, or stays within the time that the judge allows.
//
// It is applied to copies of the files, which the compiler is shown in place of them: the
// tree itself is never changed.

// plant is one planted fault.
type plant struct {
	name    string
	what    string
	catches []string
	rules   []string
	sites   string
	patch   string
}

// testName tells a test from the findings that the catch lines of the fleet test's faults describe.
var testName = regexp.MustCompile(`^[\w/]+\.Test\w+$`)

// load reads the faults of directories, which are separated as in PATH.
func load(dirs string) ([]plant, error) {
	var files []string
	for _, dir := range filepath.SplitList(dirs) {
		found, err := filepath.Glob(filepath.Join(dir, "*.patch"))
		if err != nil || len(found) == 0 {
			return nil, errors.Join(fmt.Errorf("no planted faults in %s", dir), err)
		}
		files = append(files, found...)
	}
	var all []plant
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		path, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		p := plant{name: strings.TrimSuffix(filepath.Base(file), ".patch"), sites: "1", patch: path}
		for line := range strings.Lines(string(text)) {
			line = strings.TrimSpace(line)
			if what, found := strings.CutPrefix(line, "what: "); found {
				p.what = what
			}
			if test, found := strings.CutPrefix(line, "catch: "); found && testName.MatchString(test) {
				p.catches = append(p.catches, test)
			}
			if sites, found := strings.CutPrefix(line, "sites: "); found {
				p.sites = sites
			}
			if rules, found := strings.CutPrefix(line, "simulation: "); found {
				p.rules = append(p.rules, strings.Fields(rules)...)
			}
		}
		all = append(all, p)
	}
	return all, nil
}

// atOnce is how many faults are planted at the same time: their tests wait more than they
// work, and those that fail do so early.
const atOnce = 2

// The verdicts. That of the simulation goes on after caught.
const caught, missed = "caught", "MISSED"

// attempt is one test with one fault planted, and how that went.
type attempt struct {
	plant
	test    string
	verdict string
	err     error
	done    chan struct{} // closed when the verdict is there
}

// catch runs the tests with each fault planted. A test that passes has not caught it; one
// that does not compile proves nothing. It prints the verdicts in the order of the faults.
func catch(dir, only string, first bool) (code int) {
	all, err := load(dir)
	if err != nil {
		fmt.Fprintln(os.Stderr, "faults:", err)
		return 2
	}
	attempts := attemptsOf(all, only, first)
	if len(attempts) == 0 {
		fmt.Fprintf(os.Stderr, "faults: no planted fault in %s has %q in its name\n", dir, only)
		return 2
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	next := make(chan *attempt, len(attempts))
	for _, a := range attempts {
		next <- a
	}
	close(next)
	for range atOnce {
		wg.Go(func() {
			for a := range next {
				a.verdict, a.err = a.try(a.test)
				close(a.done)
			}
		})
	}
	for _, a := range attempts {
		<-a.done
		if a.err != nil {
			a.verdict = "BROKEN: " + a.err.Error()
		}
		if !strings.HasPrefix(a.verdict, caught) {
			code = 1
		}
		fmt.Printf("%-34s %-30s %s\n", a.name, a.verdict, a.test)
	}
	return code
}

// attemptsOf are the tests to run, of each fault all or only the first. The simulation follows in both cases.
func attemptsOf(all []plant, only string, first bool) (attempts []*attempt) {
	for _, p := range all {
		if only != "" && !strings.Contains(p.name, only) {
			continue
		}
		tests := p.catches
		if first {
			tests = tests[:min(1, len(tests))]
		}
		if len(p.rules) > 0 {
			tests = append(slices.Clone(tests), simulation)
		}
		for _, test := range tests {
			attempts = append(attempts, &attempt{plant: p, test: test, done: make(chan struct{})})
		}
	}
	return attempts
}

// try plants the fault and runs one test.
func (p plant) try(test string) (string, error) {
	dir, err := os.MkdirTemp("", "planted-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	planted, err := p.overlay(dir)
	if err != nil {
		return "", err
	}
	if test == simulation {
		return p.simulate(dir, planted)
	}
	overlay, err := planted.Write(dir)
	if err != nil {
		return "", err
	}
	at := strings.LastIndex(test, ".")
	pkg, name := test[:at], test[at+1:]
	out, err := goTest(overlay, "-count=1", "-v", "-timeout", "5m", "-run", "^"+name+"$", "./"+pkg)
	switch {
	case err == nil:
		return missed, nil
	case bytes.Contains(out, []byte("--- FAIL: "+name)), bytes.Contains(out, []byte("panic: ")):
		return caught, nil
	}
	return "", fmt.Errorf("%s did not run: %w\n%s", test, err, out)
}

// goTest runs `go test` with an overlay and the flags of scripts/goflags.sh, which share the build cache.
func goTest(overlay string, args ...string) ([]byte, error) {
	// By the environment, so that tests which build the binary plant the fault in it too; one
	// that was built before has no fault.
	const script = `. scripts/goflags.sh && GOFLAGS="$GOFLAGS '-overlay=$0'" ROLLCALL_BINARY= exec go test -vet=off "$@"`
	return exec.Command("sh", append([]string{"-c", script, overlay}, args...)...).CombinedOutput()
}

// overlay writes the patched copies.
func (p plant) overlay(dir string) (replay.Overlay, error) {
	root, err := os.Getwd()
	if err != nil {
		return replay.Overlay{}, err
	}
	list, err := exec.Command("git", "apply", "--numstat", p.patch).Output()
	if err != nil {
		return replay.Overlay{}, fmt.Errorf("read %s: %w", p.patch, err)
	}
	replace := map[string]string{}
	for line := range strings.Lines(string(list)) {
		words := strings.Fields(line)
		if len(words) != 3 {
			return replay.Overlay{}, fmt.Errorf("odd line %q", line)
		}
		file := words[2]
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			return replay.Overlay{}, err
		}
		to := filepath.Join(dir, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, text, 0o644)); err != nil {
			return replay.Overlay{}, err
		}
		replace[filepath.Join(root, file)] = to
	}
	cmd := exec.Command("git", "apply", "-C1", p.patch)
	cmd.Dir = dir // outside of any repository git applies to the files as they are
	cmd.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(dir))
	if out, err := cmd.CombinedOutput(); err != nil {
		return replay.Overlay{}, fmt.Errorf("the code has changed, bring %s up to date: %w: %s", filepath.Base(p.patch), err, out)
	}
	return replay.Overlay{Replace: replace}, nil
}
