package output

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Text collects output for people. Consecutive rows form one table with aligned columns; a
// line ends the table. Everything passes through Escape.
type Text struct{ rows, names [][]string }

// Render returns what render writes.
func Render(render func(*Text)) string {
	var t Text
	render(&t)
	return align(t.rows)
}

// Line adds one line; Line("") adds an empty one.
func (t *Text) Line(format string, args ...any) {
	t.rows = append(t.rows, []string{Escape(fmt.Sprintf(format, args...))})
}

// Row adds a row of cells, each formatted by Cell.
func (t *Text) Row(cells ...any) {
	texts := make([]string, max(1, len(cells)))
	for i, c := range cells {
		texts[i] = Escape(Cell(c))
	}
	t.rows = append(t.rows, texts)
}

// Cell formats a value for a table: booleans as yes or no, durations in at most two units,
// times as RFC 3339 in UTC, lists and maps with commas, and anything empty as "-".
func Cell(v any) string {
	var text string
	switch v := v.(type) {
	case nil:
	case bool:
		text = "no"
		if v {
			text = "yes"
		}
	case time.Duration:
		text = shortDuration(v)
	case time.Time:
		if !v.IsZero() {
			text = v.UTC().Format(time.RFC3339)
		}
	case []string:
		text = strings.Join(v, ",")
	case map[string]string:
		var pairs []string
		for _, key := range slices.Sorted(maps.Keys(v)) {
			pairs = append(pairs, key+"="+v[key])
		}
		text = strings.Join(pairs, ",")
	default:
		text = fmt.Sprint(v)
	}
	return cmp.Or(text, "-")
}

// Age is the cell for the time since t, "-" for the zero time.
func Age(t time.Time) string {
	if t.IsZero() {
		return Cell(nil)
	}
	return Cell(time.Since(t).Truncate(time.Second))
}

func shortDuration(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d >= day:
		return fmt.Sprintf("%dd%dh", d/day, d%day/time.Hour)
	case d >= time.Hour:
		return fmt.Sprintf("%dh%dm", d/time.Hour, d%time.Hour/time.Minute)
	case d >= time.Second:
		return d.Round(time.Second).String()
	default:
		return max(d, 0).Round(time.Millisecond).String()
	}
}

// Count formats a number with a noun that has a regular plural: "1 node", "3 nodes".
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return strconv.Itoa(n) + " " + noun
}

// Escape replaces every character that is not graphic, newlines and tabs included, with its
// Go escape, and invalid UTF-8 with U+FFFD.
func Escape(s string) string {
	var b strings.Builder
	for _, r := range s {
		if unicode.IsGraphic(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}
