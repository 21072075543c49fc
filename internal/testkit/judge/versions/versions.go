// Package versions judges what configuration clients held while ever higher versions were published.
package versions

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const prefix = "version="

// Content is the text of a version, which is at least 1.
func Content(version int) string { return prefix + strconv.Itoa(version) }

// number is 0 for anything but the text of a version.
func number(content string) int {
	if n, _ := strconv.Atoi(strings.TrimPrefix(content, prefix)); content == Content(n) {
		return n
	}
	return 0
}

// Sighting is a content that an SDK gave its application; "" says that the configuration is absent.
type Sighting struct {
	At      time.Time
	Content string
}

// Client is what one SDK did.
type Client struct {
	Name         string
	Callbacks    []Sighting  // about the changing configuration, in their order
	Reads        []Sighting  // of a configuration that exists throughout
	SnapshotLost []time.Time // when a snapshot file was missing
	Snapshot     string      // of the changing configuration, at the end
	Floor        int         // the oldest version that it may start with
}

// Restore is a backup that an operator put back.
type Restore struct {
	At      time.Time // when the command began
	Version int       // what the backup holds
}

// History is one run.
type History struct {
	Acknowledged int // publishes
	Last         int // the version of the last one
	Clients      []Client
	Restores     []Restore
}

// Behind names the clients that do not hold the last version, in their callbacks and on disk.
func (h History) Behind() (problems []string) {
	for _, c := range h.Clients {
		var heard string
		if n := len(c.Callbacks); n > 0 {
			heard = c.Callbacks[n-1].Content
		}
		if want := Content(h.Last); heard != want || c.Snapshot != want {
			problems = append(problems, fmt.Sprintf("%s ends on %q with the snapshot %q, want %q", c.Name, heard, c.Snapshot, want))
		}
	}
	return problems
}

// SentBack has a line for each client that was called back with an older version or with none. A restore
// may send it back once, to the backup's version.
func (h History) SentBack(start time.Time) (problems []string) {
	for _, c := range h.Clients {
		held, restores := max(1, c.Floor), h.Restores
		for _, s := range c.Callbacks {
			version := number(s.Content)
			if version < held {
				i := slices.IndexFunc(restores, func(r Restore) bool { return r.Version == version && s.At.After(r.At) })
				if i < 0 {
					problems = append(problems, fmt.Sprintf("%s at %.2f s: called back with %q after version %d", c.Name, s.At.Sub(start).Seconds(), s.Content, held))
					break
				}
				restores = restores[i+1:]
			}
			held = version
		}
	}
	return problems
}

// Problems has the first fault of each kind for each client, with times since start.
func (h History) Problems(start time.Time) []string {
	return slices.Concat(h.Behind(), h.SentBack(start), h.Lost(start))
}

// Lost has a line for each client that found a configuration absent which exists, or could never read it.
func (h History) Lost(start time.Time) (problems []string) {
	for _, c := range h.Clients {
		add := func(at time.Time, format string, args ...any) {
			problems = append(problems, fmt.Sprintf("%s at %.2f s: %s", c.Name, at.Sub(start).Seconds(), fmt.Sprintf(format, args...)))
		}
		for _, s := range c.Reads {
			if number(s.Content) == 0 {
				add(s.At, "read %q for a configuration that exists", s.Content)
				break
			}
		}
		if len(c.Reads) == 0 {
			problems = append(problems, c.Name+" completed no read")
		}
		if len(c.SnapshotLost) > 0 {
			add(c.SnapshotLost[0], "a snapshot file is missing")
		}
	}
	return problems
}

func (h History) String() string {
	var heard []string
	for _, c := range h.Clients {
		heard = append(heard, fmt.Sprintf("%s %d", c.Name, len(c.Callbacks)))
	}
	return fmt.Sprintf("%d configurations published; callbacks: %s", h.Acknowledged, strings.Join(heard, ", "))
}
