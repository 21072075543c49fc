package judge

import (
	"fmt"
	"slices"
	"strings"
)

// Outcome is what a writer was told.
type Outcome string

// The outcomes. Only a write of unknown outcome may or may not take effect.
const (
	Acknowledged Outcome = "acknowledged"
	Refused      Outcome = "refused"
	Unknown      Outcome = "unknown"
)

// Write creates something that no other write names.
type Write struct {
	Span
	Name, Node string
	Outcome    Outcome
	Response   string
	// BadInput, if set, is the invalid value, which the error must quote.
	BadInput string
	// Owed is set if the node belonged to a working majority throughout.
	Owed bool
	// Replaced is set if a restore may have undone the write, and Undone if it must have.
	Replaced, Undone bool
	// Reads followed the acknowledgement and had to show it. Final are those of every node at the end.
	Reads, Final []Read
}

// Read is whether a node showed a write.
type Read struct {
	Node  string
	Shown bool
}

func (w Write) String() string {
	return fmt.Sprintf("%s through %s at %v was %s (%s); shown at once %v, at the end %v", w.Name, w.Node, w.Span, w.Outcome, w.Response, w.Reads, w.Final)
}

// Writes judges what writers were told.
func (r *Report) Writes(writes []Write) {
	shows, lacks := func(r Read) bool { return r.Shown }, func(r Read) bool { return !r.Shown }
	for _, w := range writes {
		shown := slices.ContainsFunc(w.Final, shows)
		switch {
		case w.BadInput != "":
			named := !w.Owed || strings.Contains(w.Response, w.BadInput)
			r.Check(Harmless, w.Outcome != Acknowledged && !shown && named, "the bad value %q: %v", w.BadInput, w)
			continue
		case w.Outcome == Refused:
			r.Check(Harmless, !shown, "a refused write took effect: %v", w)
		case w.Undone:
			r.Check(Durable, !shown, "a restore left what is newer than its backup: %v", w)
		case w.Outcome == Acknowledged && !w.Replaced:
			r.Check(Durable, !slices.ContainsFunc(slices.Concat(w.Reads, w.Final), lacks), "an acknowledged write is missing: %v", w)
		case len(w.Final) > 1:
			r.Check(Replicas, !shown || !slices.ContainsFunc(w.Final, lacks), "only some nodes have a write: %v", w)
		}
		if w.Owed {
			r.Check(Available, w.Outcome == Acknowledged, "a node of a working majority took no write: %v", w)
		}
	}
}
