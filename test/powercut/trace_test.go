// Package powercut simulates power cuts. It records the system calls of a real process with
// strace, replays them on a model of a disk, and yields the directories that a power cut could
// leave after each call. test/powercut/run runs the tests.
//
// A fake file system would miss the files that bbolt and Raft open themselves, and a recorder of a block device
// would show only one file system's behaviour.
package powercut

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// Kind is what an Op does.
type Kind string

// The kinds.
const (
	Create   Kind = "create" // unless the file exists
	Mkdir    Kind = "mkdir"
	Write    Kind = "write"
	Append   Kind = "append"
	Truncate Kind = "truncate"
	Rename   Kind = "rename"
	Link     Kind = "link"
	Remove   Kind = "remove"
	Sync     Kind = "sync"
	Output   Kind = "output" // a write to a socket or pipe, such as an acknowledgement
)

// Op is a system call that succeeded.
type Op struct {
	Kind     Kind
	Path, To string // relative to the recorded directory
	Offset   int    // of a Write; the size of a Truncate
	Data     string
	// Overlap counts the preceding ops that ended while a Sync ran. It does not cover them.
	Overlap int
}

// Strace returns the command line that runs a program and appends its calls to the file trace.
// The process that it starts is the program itself, so signals reach it.
func Strace(trace string, program ...string) []string {
	return append([]string{
		"strace", "-D", "-f", "-qq", "-y", "-xx", "-s", "16777216", "-A", "-o", trace, "-e", "signal=none",
		"-e", "trace=/^(openat|mkdirat|linkat|unlinkat|renameat2?|write|pwrite64|ftruncate|fsync|fdatasync)$",
	}, program...)
}

var (
	callPattern = regexp.MustCompile(`^(\w+)\((.*)\) += (\d+)`)
	textPattern = regexp.MustCompile(`(\\x[0-9a-f]{2})+`)
)

// Parse returns the ops of a trace that concern the directory root, and the wanted Output. An op stands
// where it ended, an Output where it began. Parse takes write(2) for an append and knows only
// the calls that Strace selects; compare Final with the real directory to see that this holds.
func Parse(trace, root string, wanted func(output string) bool) ([]Op, error) {
	type begun struct {
		text string
		at   int
	}
	var ops []Op
	running := map[string]begun{}
	for line := range strings.Lines(trace) {
		thread, text, _ := strings.Cut(line, " ")
		call := begun{strings.TrimSpace(text), len(ops)}
		if head, unfinished := strings.CutSuffix(call.text, " <unfinished ...>"); unfinished {
			call.text = head
			running[thread] = call
		}
		if _, tail, resumed := strings.Cut(call.text, " resumed>"); resumed {
			call = begun{running[thread].text + tail, running[thread].at}
		} else if data, is := output(call.text); is && wanted(data) {
			ops = append(ops, Op{Kind: Output, Data: data})
		}
		for _, op := range translate(call.text) {
			op.Path, op.To, op.Overlap = relative(root, op.Path), relative(root, op.To), len(ops)-call.at
			if op.Kind == Rename && filepath.Dir(op.Path) != filepath.Dir(op.To) {
				return nil, fmt.Errorf("rename %s to %s: the model has no renames between directories", op.Path, op.To)
			}
			if op.Path != "" {
				ops = append(ops, op)
			}
		}
	}
	return ops, nil
}

// output returns the data of a write to something that is no file.
func output(call string) (data string, is bool) {
	args := strings.Split(call, ", ")
	if !strings.HasPrefix(call, "write(") || len(args) < 2 || filepath.IsAbs(text(args[0])) {
		return "", false
	}
	return text(args[1]), true
}

// translate returns the ops of one call, with absolute paths; none if it failed.
func translate(call string) []Op {
	m := callPattern.FindStringSubmatch(call)
	if m == nil || strings.Contains(m[2], "(deleted)") {
		return nil
	}
	args := strings.Split(m[2], ", ")
	switch m[1] {
	case "openat":
		return opened(pathAt(args), args[2])
	case "mkdirat":
		return []Op{{Kind: Mkdir, Path: pathAt(args)}}
	case "unlinkat":
		return []Op{{Kind: Remove, Path: pathAt(args)}}
	case "renameat", "renameat2":
		return []Op{{Kind: Rename, Path: pathAt(args), To: pathAt(args[2:])}}
	case "linkat":
		return []Op{{Kind: Link, Path: pathAt(args), To: pathAt(args[2:])}}
	case "write":
		return []Op{{Kind: Append, Path: text(args[0]), Data: text(args[1])[:number(m[3])]}}
	case "pwrite64":
		return []Op{{Kind: Write, Path: text(args[0]), Data: text(args[1])[:number(m[3])], Offset: number(args[3])}}
	case "ftruncate":
		return []Op{{Kind: Truncate, Path: text(args[0]), Offset: number(args[1])}}
	case "fsync", "fdatasync":
		return []Op{{Kind: Sync, Path: text(args[0])}}
	}
	return nil
}

func opened(path, flags string) (ops []Op) {
	if strings.Contains(flags, "O_CREAT") {
		ops = append(ops, Op{Kind: Create, Path: path})
	}
	if strings.Contains(flags, "O_TRUNC") {
		ops = append(ops, Op{Kind: Truncate, Path: path})
	}
	return ops
}

// pathAt resolves the two arguments directory and name.
func pathAt(args []string) string {
	if name := text(args[1]); filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(text(args[0]), text(args[1]))
}

// relative is empty for a path outside root.
func relative(root, path string) string {
	if rel, err := filepath.Rel(root, path); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return ""
}

// text decodes a string argument, or the path that strace prints behind a descriptor.
func text(arg string) string {
	s, _ := strconv.Unquote(`"` + textPattern.FindString(arg) + `"`) // the pattern admits only valid escapes
	return s
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // strace prints sizes and offsets in decimal
	return n
}
