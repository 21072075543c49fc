package jsonscan

// Shape is what the cost of decoding a JSON text depends on.
type Shape struct {
	// Values counts scalars, arrays and objects, and Members those of them that have a name.
	Values, Members int
	// Depth is the deepest nesting, 0 for a scalar. Counting stops when it exceeds 64.
	Depth int
	// LongestArray is the most elements that one array has.
	LongestArray int
	// StringBytes is the length of all strings and names as they are spelled, and EscapedBytes that of
	// those with a backslash, which a decoder must rewrite.
	StringBytes, EscapedBytes int
	// PathBytes is the greatest length of the names above one place.
	PathBytes int
}

// perPathByte is for the growing copies of a path, in which ~ and / take two bytes.
const perPathByte = 32

// ErrorBytes is the most that encoding/json allocates for an error, which has the path to its place.
func (s Shape) ErrorBytes() int { return perPathByte * s.PathBytes }

// Measure counts in one pass and without allocating. It does not validate: of a broken text it counts at
// least what a decoder builds before it fails.
func Measure(text string) Shape {
	var (
		s        = Shape{Values: 1}
		depth    int
		elements [maxDepth + 1]int // by depth; 0 for an object
		path     [maxDepth + 1]int // by depth: the length of the names down to there
		named    bool              // whether the present member has had its name
	)
	for i := 0; i < len(text); i++ {
		switch c := text[i]; c {
		case '"':
			n, escaped := spelledLen(text[i+1:])
			if s.StringBytes += n; escaped {
				s.EscapedBytes += n
			}
			if depth > 0 && elements[depth] == 0 && !named {
				path[depth] = path[depth-1] + n
				s.PathBytes = max(s.PathBytes, path[depth])
			}
			i += n + 1
		case ':':
			named = true
			s.Members++
		case '[', '{':
			depth++
			if s.Depth = max(s.Depth, depth); depth > maxDepth {
				return s
			}
			elements[depth] = 0
			path[depth] = path[depth-1]
			named = false
			if rest := SkipSpace(text[i+1:]); rest == "" || rest[0] == ']' || rest[0] == '}' {
				continue
			}
			if s.Values++; c == '[' {
				elements[depth], s.LongestArray = 1, max(s.LongestArray, 1)
			}
		case ',':
			named = false
			if s.Values++; elements[depth] > 0 {
				elements[depth]++
				s.LongestArray = max(s.LongestArray, elements[depth])
			}
		case ']', '}':
			depth = max(depth-1, 0)
		}
	}
	return s
}

// spelledLen is the length of a string up to its closing quote, or to the end of s.
func spelledLen(s string) (n int, escaped bool) {
	for ; n < len(s) && s[n] != '"'; n++ {
		if s[n] == '\\' {
			escaped = true
			n++
		}
	}
	return min(n, len(s)), escaped
}
