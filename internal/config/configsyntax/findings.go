package configsyntax

import (
	"cmp"
	"slices"
)

const maxWarnings = 10

// findings collects the findings about a content. Offsets count bytes.
type findings struct {
	content  string
	warnings []warning
	notes    []Finding
}

// warning is a finding with the offsets of its line's first byte and of its end.
type warning struct {
	Finding
	from, to int
}

// onLine is the index of the warning about the line of an offset, or -1.
func (f *findings) onLine(offset int) int {
	return slices.IndexFunc(f.warnings, func(w warning) bool { return w.from <= offset && offset <= w.to })
}

// takes reports whether a warning at an offset would be kept.
func (f *findings) takes(offset int) bool {
	return len(f.warnings) < maxWarnings && f.onLine(offset) < 0
}

func (f *findings) warn(offset int, message string) {
	offset = min(offset, len(f.content))
	if f.takes(offset) {
		f.add(offset, Finding{Message: message})
	}
}

// fatal reports what is certain to break an application. If need be, an ordinary warning makes room for it.
func (f *findings) fatal(offset int, message string) {
	offset = min(offset, len(f.content))
	if !f.takes(offset) {
		i := f.onLine(offset)
		if i < 0 {
			i = slices.IndexFunc(f.warnings, func(w warning) bool { return !w.Fatal })
		}
		if i < 0 || f.warnings[i].Fatal {
			return
		}
		f.warnings = slices.Delete(f.warnings, i, i+1)
	}
	f.add(offset, Finding{Message: message, Fatal: true})
}

// springFails reports something that Spring's loader throws an exception for.
func (f *findings) springFails(offset int, problem string) {
	hasRoom := len(f.warnings) < maxWarnings || slices.ContainsFunc(f.warnings, func(w warning) bool { return !w.Fatal })
	i := f.onLine(offset)
	known := i >= 0 && f.warnings[i].Fatal
	if hasRoom && !known { // spares a text with many faults the messages
		f.fatal(offset, "Spring cannot load "+problem)
	}
}

func (f *findings) add(offset int, found Finding) {
	found.Line, found.Column = Position(f.content, offset)
	end := offset + len(firstLine(f.content[offset:]))
	f.warnings = append(f.warnings, warning{found, lineStart(f.content, offset), end})
}

func (f *findings) note(line, column int, message string) {
	f.notes = append(f.notes, Finding{Line: line, Column: column, Message: message, Note: true})
}

func (f *findings) errorAt(format string, offset int, problem string) *Error {
	line, column := Position(f.content, offset)
	return &Error{format, line, column, problem}
}

// sorted returns the warnings and notes in the order of the text.
func (f *findings) sorted() (all []Finding) {
	for _, w := range f.warnings {
		all = append(all, w.Finding)
	}
	all = append(all, f.notes...)
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	return all
}
