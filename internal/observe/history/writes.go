package history

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Written is a version with its key.
type Written struct {
	Key config.Key
	*config.Version
}

// sameWrite is false for what is no version. A write across namespaces counts as one in each.
func (w Written) sameWrite(o Written) bool {
	if w.Version == nil || o.Version == nil {
		return false
	}
	return w.Time == o.Time && w.Author == o.Author && w.Reason == o.Reason && w.Key.Namespace == o.Key.Namespace
}

// ByWrite cuts a list in the order of revisions into rows. The versions of one write share a row, unless all are
// of one configuration, as in a promotion. Every other item has its own.
func ByWrite[T any](items []T, of func(T) Written) (rows [][]T) {
	for len(items) > 0 {
		first := of(items[0])
		n, several := 1, false
		for n < len(items) && first.sameWrite(of(items[n])) {
			several = several || of(items[n]).Key != first.Key
			n++
		}
		if several {
			rows = append(rows, items[:n])
		} else {
			rows = slices.AppendSeq(rows, slices.Chunk(items[:n], 1))
		}
		items = items[n:]
	}
	return rows
}

// FoldWrites makes one line of the sorted lines of each write of several configurations.
func FoldWrites(lines []*Line) (folded []*Line) {
	for _, row := range ByWrite(lines, func(l *Line) Written { return l.written }) {
		folded = append(folded, writeLine(row))
	}
	return folded
}

var participles = map[string]string{
	"publish": "published", "delete": "deleted", "rollback": "rolled back", "promote": "promoted", "restore": "restored", "clone": "cloned",
}

// writeLine is named after the configuration that the write began with.
func writeLine(row []*Line) *Line {
	first := row[len(row)-1]
	if len(row) == 1 {
		return first
	}
	l := &Line{Change: apiv1.Change{Time: first.Time, Kind: first.Kind, Namespace: first.Namespace, Group: first.Group, Name: first.Name}}
	l.Counts = map[string]int{}
	for _, one := range row {
		l.Counts[one.Action]++
		if one.Group != l.Group {
			l.Group = ""
		}
	}
	var parts []string
	for _, action := range slices.Sorted(maps.Keys(l.Counts)) {
		parts = append(parts, fmt.Sprint(l.Counts[action], " ", participles[action]))
	}
	l.tell("", strings.Join(parts, ", "), first.written.Version)
	return l
}
