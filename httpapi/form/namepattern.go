package form

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// maxPattern bounds a regular expression that a request sends, in bytes.
	maxPattern = 256
	// maxProgram bounds what it compiles to, in instructions: matching takes time in
	// proportion to that too, and a few bytes such as `{1000}` make many. Patterns without
	// such counts have fewer.
	maxProgram = 1000
	// namesAtOnce is how many names are matched between two looks at the clock.
	namesAtOnce = 256
)

// Pattern selects names by a regular expression; nil selects all. The syntax is RE2's,
// so a name takes linear time, and all of them together as long as a read may wait. It is
// for one request.
type Pattern struct {
	re          *regexp.Regexp
	param, text string
	until       time.Time
	matched     int
	late        bool
}

// CompilePattern compiles the parameter called name, nil when it is empty. It matches until
// the request is older than timeout.
func CompilePattern(r *request.Context, name string, timeout time.Duration) (*Pattern, error) {
	text := r.Optional(name, "")
	if text == "" {
		return nil, nil
	}
	if len(text) > maxPattern {
		return nil, registry.Invalid(name, text, "is too long for a pattern")
	}
	if programSize(text) > maxProgram {
		return nil, registry.Invalid(name, text, "repeats too much for a pattern")
	}
	re, err := regexp.Compile(text)
	if err != nil {
		reason := strings.TrimPrefix(err.Error(), "error parsing regexp: ")
		return nil, registry.Invalid(name, text, "is no regular expression: "+reason)
	}
	return &Pattern{re: re, param: name, text: text, until: r.Start.Add(timeout)}, nil
}

// programSize is the number of instructions of an expression, 0 for one that is none.
func programSize(text string) int {
	parsed, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		return 0
	}
	if size := expandedSize(parsed); size > 2*maxProgram { // compiling it would take megabytes
		return size
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return 0
	}
	return len(program.Inst)
}

// expandedSize is about the number of an expression's parts once its repetitions are written out.
func expandedSize(re *syntax.Regexp) int {
	size := 0
	for _, sub := range re.Sub {
		size += expandedSize(sub)
	}
	if re.Op == syntax.OpRepeat {
		size *= max(re.Min, re.Max)
	}
	return max(size, 1)
}

// Matches tells whether a name is selected; when the time is over none is.
func (p *Pattern) Matches(name string) bool {
	if p == nil {
		return true
	}
	if p.matched%namesAtOnce == 0 && !p.late {
		p.late = time.Now().After(p.until)
	}
	p.matched++
	return !p.late && p.re.MatchString(name)
}

// Err tells that the time was over before all names were matched.
func (p *Pattern) Err() error {
	if p == nil || !p.late {
		return nil
	}
	return registry.Invalid(p.param, p.text, "takes too long on so many names: a simpler pattern is needed")
}
