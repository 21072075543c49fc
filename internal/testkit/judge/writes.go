package judge

import (
	"fmt"
	"slices"
	"strings"
)

// Outcome is what a writer was told.
type Outcome string

// The outcomes. Only a write of unknown outcome may or may not take effect, and it may do so at any later time.
const (
	Acknowledged Outcome = "acknowledged"
	Refused      Outcome = "refused"
	Conflict     Outcome = "in conflict" // a compare-and-swap found another value
	Unknown      Outcome = "unknown"
)

// Write gives a key a value. The value "" stands for an absent key.
type Write struct {
	Span
	Node, Value string
	Outcome     Outcome
	Response    string
	// If, unless empty, makes it a compare-and-swap, which needs this value or an absent key.
	If string
	// BadInput, if set, is what the error must name.
	BadInput string
	// Owed is set if the node belonged to a working majority throughout.
	Owed bool
}

// Read is the value that a node showed. It must reflect the writes that were acknowledged before it.
type Read struct {
	Span
	Node, Value string
}

// Key is the history of something that is absent at first.
type Key struct {
	Name   string
	Writes []Write
	// Final are the reads of every node at the end.
	Reads, Final []Read

	restored []Write
}

// Restore notes that a backup was put back. Call it once all writes are known, in the order of the restores.
func (k *Key) Restore(save, restore Span) {
	for _, value := range k.possible(save, nil) {
		k.restored = append(k.restored, Write{Span: restore, Node: "a restore", Value: value, Outcome: Acknowledged})
	}
}

// possible are the values that the key may have had during a span, if one write is left out.
func (k *Key) possible(s Span, but *Write) (values []string) {
	all := slices.Concat([]Write{{Outcome: Acknowledged}}, k.Writes, k.restored)
	all = slices.DeleteFunc(all, func(w Write) bool { return w.BadInput != "" || w.From.After(s.To) || but != nil && w == *but })
	for _, w := range all {
		replaces := func(next Write) bool {
			return next.Outcome == Acknowledged && next.Span != w.Span && !next.From.Before(w.To) && !next.To.After(s.From)
		}
		if w.Outcome == Unknown || w.Outcome == Acknowledged && !slices.ContainsFunc(all, replaces) {
			values = append(values, w.Value)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func (r Read) String() string { return fmt.Sprintf("%s showed %q at %v", r.Node, r.Value, r.Span) }

func (k *Key) String() string {
	text := k.Name
	for _, w := range slices.Concat(k.Writes, k.restored) {
		text += fmt.Sprintf("\n    %v %q if %q through %s: %s (%s)", w.Span, w.Value, w.If, w.Node, w.Outcome, w.Response)
	}
	return text
}

// Writes judges what the writers of a key were told, and what the nodes showed of it.
func (r *Report) Writes(k *Key) {
	reads := slices.Concat(k.Reads, k.Final)
	for _, w := range k.Writes {
		r.outcome(k, w)
		if w.BadInput == "" && (w.Outcome == Acknowledged || w.Outcome == Unknown) {
			continue
		}
		telling := func(read Read) bool {
			return !read.From.Before(w.To) && !slices.Contains(k.possible(read.Span, nil), w.Value)
		}
		if !slices.ContainsFunc(reads, telling) {
			r.Waive(Harmless, 1)
			continue
		}
		count := len(reads)
		reads = slices.DeleteFunc(reads, func(read Read) bool { return telling(read) && read.Value == w.Value })
		r.Check(Harmless, len(reads) == count, "the refused write of %q took effect: %v", w.Value, k)
	}
	r.Reads(Durable, k, reads)
	if len(k.Final) > 1 {
		r.Check(Replicas, !slices.ContainsFunc(k.Final, func(read Read) bool { return read.Value != k.Final[0].Value }), "%v of %v", k.Final, k)
	}
}

// Reads judges reads of a key by a rule. Those for which several values are right count as waived.
func (r *Report) Reads(rule Rule, k *Key, reads []Read) {
	for _, read := range reads {
		values := k.possible(read.Span, nil)
		switch {
		case !slices.Contains(values, read.Value):
			r.Check(rule, false, "%v, and not one of %q, for %v", read, values, k)
			return
		case len(values) > 1:
			r.Waive(rule, 1)
		default:
			r.Count(rule, 1)
		}
	}
}

func (r *Report) outcome(k *Key, w Write) {
	if w.BadInput != "" {
		named := !w.Owed || strings.Contains(w.Response, w.BadInput)
		r.Check(Harmless, w.Outcome != Acknowledged && named, "bad input was not refused with %q: %v", w.BadInput, k)
		return
	}
	decided := w.Outcome == Acknowledged || w.Outcome == Conflict && w.If != ""
	if w.If != "" && decided {
		explains := func(had string) bool { return (had == w.If || had == "") == (w.Outcome == Acknowledged) }
		r.Check(Harmless, slices.ContainsFunc(k.possible(w.Span, &w), explains), "the swap to %q was wrongly %s: %v", w.Value, w.Outcome, k)
	}
	if w.Owed {
		r.Check(Available, decided, "%s of a working majority took no write at %v: %v", w.Node, w.Span, k)
	} else {
		r.Waive(Available, 1)
	}
}
