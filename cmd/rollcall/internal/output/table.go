package output

import (
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// columnGap is the number of spaces between columns.
const columnGap = 2

// align pads the cells of rows and joins them. Like text/tabwriter it aligns a column over consecutive rows that
// have a cell after it, but it measures what a terminal shows rather than code points.
func align(rows [][]string) string {
	var b strings.Builder
	var widths []int
	for i, row := range rows {
		last := len(row) - 1
		widths = widths[:min(len(widths), last)]
		for column := len(widths); column < last; column++ {
			widths = append(widths, columnWidth(rows[i:], column))
		}
		for column, cell := range row[:last] {
			b.WriteString(cell + strings.Repeat(" ", widths[column]-displayWidth(cell)+columnGap))
		}
		b.WriteString(row[last] + "\n")
	}
	return b.String()
}

// columnWidth measures a column from the first row down to where it ends.
func columnWidth(rows [][]string, column int) (widest int) {
	for _, row := range rows {
		if column >= len(row)-1 {
			break
		}
		widest = max(widest, displayWidth(row[column]))
	}
	return widest
}

// displayWidth counts the terminal cells of escaped text: two for a wide character, none for a combining mark.
func displayWidth(text string) (cells int) {
	for _, r := range text {
		switch kind := width.LookupRune(r).Kind(); {
		case unicode.In(r, unicode.Mn, unicode.Me):
		case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
			cells += 2
		default:
			cells++
		}
	}
	return cells
}
