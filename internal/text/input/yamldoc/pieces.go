package yamldoc

import (
	"regexp"
	"strings"
)

// The parser has no streaming interface, and its tree takes 25 times the size of the text. So a
// long list under a top-level key is cut between its items, and the pieces are parsed in turn.
// A cut inside quotes or brackets, or between an anchor and its alias, leaves a piece that does
// not parse; Parse then reads the text as a whole, which also gives the exact error.

// pieceBytes is the length from which a piece may end.
const pieceBytes = 256 << 10

var listKey = regexp.MustCompile(`^(\w+): *( #.*)?\n$`)

// piece is a part of a text that begins on line. Unless key is empty, it continues that key's list.
type piece struct {
	key, text string
	line      int
}

func cut(source string, size int) (pieces []piece) {
	present, start, offset, number := piece{line: 1}, 0, 0, 0
	var key, dash string // of the list that the line is in
	for line := range strings.Lines(source) {
		number++
		switch content := strings.TrimLeft(line, " "); {
		case content == "\n" || strings.HasPrefix(content, "#"):
		case dash != "" && begins(line, dash):
			if offset-start >= size {
				present.text = source[start:offset]
				pieces, present, start = append(pieces, present), piece{key: key, line: number}, offset
			}
		case key != "" && dash == "":
			if dash = line[:len(line)-len(content)] + "-"; !begins(line, dash) {
				key, dash = keyOf(line), ""
			}
		case content == line:
			key, dash = keyOf(line), ""
		}
		offset += len(line)
	}
	present.text = source[start:]
	return append(pieces, present)
}

// begins reports whether line begins an item, given the indented dash of its list.
func begins(line, dash string) bool {
	rest, found := strings.CutPrefix(line, dash)
	return found && (rest == "\n" || strings.HasPrefix(rest, " "))
}

func keyOf(line string) string {
	if m := listKey.FindStringSubmatch(line); m != nil {
		return m[1]
	}
	return ""
}

// parsePieces reports false if the text has to be parsed as a whole.
func parsePieces(source string, size int) (Value, bool) {
	pieces, b := cut(source, size), newBuilder(source)
	if len(pieces) == 1 {
		return Value{}, false
	}
	root, err := b.document(pieces[0].text)
	if err != nil || root.kind != mapping {
		return root, false
	}
	for _, p := range pieces[1:] {
		b.lineOffset = p.line - 2
		next, err := b.document(p.key + ":\n" + p.text)
		last := len(root.content) - 1
		if err != nil || last < 1 || root.content[last-1].text != p.key || root.content[last].kind != list || next.kind != mapping {
			return root, false
		}
		root.content[last].content = append(root.content[last].content, next.content[1].content...)
		root.content = append(root.content, next.content[2:]...)
	}
	return root, true
}
