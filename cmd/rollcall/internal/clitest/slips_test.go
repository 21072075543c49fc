package clitest_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// slip is one mistake in a step.
type slip struct {
	name, kind string
	text       string
	layout     layout
	twice      bool
	// typed is what the command got in place of the right value, and cause matches a sentence that explains the slip.
	typed string
	cause *regexp.Regexp
}

var value = regexp.MustCompile(`\{(\w+):([^ {}]+)\}`)

func plain(text string) string { return value.ReplaceAllString(text, "$2") }

func anyOf(words ...string) *regexp.Regexp {
	for i, word := range words {
		words[i] = regexp.QuoteMeta(word)
	}
	return regexp.MustCompile(strings.Join(words, "|"))
}

// mistypings are the wrong values of a kind, by the name of the slip.
func mistypings(kind, right string) map[string]string {
	switch kind {
	case "address":
		return map[string]string{"port": strings.Replace(right, ":8080", ":8081", 1), "address": strings.Replace(right, "10.0.", "10.9.", 1)}
	case "ip":
		return map[string]string{"address": strings.Replace(right, "10.0.", "10.9.", 1)}
	case "port":
		return map[string]string{"port": "8081"}
	case "duration":
		return map[string]string{"unit": right[:len(right)-1]}
	case "number":
		return map[string]string{"comma": strings.Replace(right+",", ".1,", ",1", 1)}
	case "share":
		return map[string]string{"percent": strings.TrimSuffix(right, "%") + "0", "fraction": "0.25"}
	case "id":
		return map[string]string{"digit": right + "0", "hash": "#" + right, "dataId": "orders.yaml"}
	case "key":
		return map[string]string{"case": "O" + right[1:], "spelling": right[:1] + right, "extension": strings.Replace(right, ".yaml", ".yml", 1)}
	case "file":
		return map[string]string{"spelling": right + "x"}
	case "namespace":
		return map[string]string{"case": strings.ToUpper(right), "spelling": right + right[len(right)-1:], "name": displayNames[right]}
	}
	return map[string]string{"case": strings.ToUpper(right), "spelling": right + right[len(right)-1:]}
}

// slipsOf makes each mistake that a step's values allow, and those that any step does.
func slipsOf(step step) []slip {
	right := plain(step.text)
	all := []slip{{name: "twice", kind: "repetition", text: right, twice: true, typed: "revision", cause: anyOf("already", "exists")}}
	for _, m := range value.FindAllStringSubmatchIndex(step.text, -1) {
		before, after := plain(step.text[:m[0]]), plain(step.text[m[1]:])
		kind, meant := step.text[m[2]:m[3]], step.text[m[4]:m[5]]
		for name, wrong := range mistypings(kind, meant) {
			s := slip{name: name + " of " + meant, kind: kind, text: before + wrong + after, typed: wrong, cause: anyOf(wrong, "one of")}
			switch name {
			case "name":
				s.cause = regexp.MustCompile(`\bid\b.*\b` + meant + `\b`)
			case "digit":
				s.cause = anyOf("there is no draft")
			case "unit": // a bare number is in almost any output
				s.cause = anyOf("unit", "duration")
			}
			all = append(all, s)
		}
		empty := slip{name: "empty " + meant, kind: "variable", text: before + emptyBetween(before, after) + after, cause: emptyValue}
		if kind == "namespace" { // that is also Nacos' spelling of public
			empty.kind = kind
			empty.typed = "public"
			empty.cause = regexp.MustCompile(emptyValue.String() + "|public")
		}
		all = append(all, empty)
		if without, isFlag := strings.CutSuffix(before, " -n "); isFlag {
			all = append(all, slip{name: "no -n", kind: kind, text: without + after, typed: "public", cause: anyOf("public", meant)})
		}
	}
	if !step.accounts && strings.Contains(step.text, ":prod}") {
		all = append(all, slip{name: "no group", kind: "group", text: right, layout: layout{group: "SHOP"}, typed: "DEFAULT_GROUP", cause: anyOf("DEFAULT_GROUP", "SHOP")},
			slip{name: "no cluster", kind: "cluster", text: right, layout: layout{cluster: "BJ"}, cause: anyOf("BJ")})
	}
	slices.SortStableFunc(all, func(a, b slip) int { return strings.Compare(a.name, b.name) })
	return all
}

var emptyValue = regexp.MustCompile(`empty|""|required|missing|needs|must name|none of`)

// emptyBetween is what an empty variable in quotes leaves: a word of its own, or nothing inside another.
func emptyBetween(before, after string) string {
	if (before == "" || strings.HasSuffix(before, " ")) && (after == "" || after[0] == ' ') {
		return `""`
	}
	return ""
}

// warning tells a complaint from a plan or a note that only repeats what was typed.
var warning = regexp.MustCompile(`(?i)\b(no|not|nothing|none|warning|unknown|empty|is the name of)\b`)

// excuse is why a result is acceptable although the intent has not taken effect, or "".
func (s slip) excuse(step step, r clitest.Result) string {
	if r.Code != 0 && s.cause.MatchString(r.Stderr) {
		return "failed"
	}
	for line := range strings.Lines(r.Stderr) {
		if s.cause.MatchString(line) && warning.MatchString(line) {
			return "warned"
		}
	}
	isName := slices.Contains(slices.Collect(maps.Values(displayNames)), s.typed)
	if r.Code == 0 && !isName && strings.Contains(step.anew, s.kind) && strings.Contains(r.Stdout+r.Stderr, s.typed) {
		return "valid"
	}
	return ""
}

// play runs a step with a slip in a new shop, and returns how that ended, or "" if the user is left deceived.
func play(t *testing.T, step step, slip slip) (outcome string) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, slip.layout, step.accounts)
		for _, line := range step.before {
			s.prepare(line)
		}
		run := step.run
		if run == nil {
			run = typeLine
		}
		time.Sleep(time.Second)
		had := s.holdings()
		first := run(s, slip.text)
		last := first
		if slip.twice {
			last = run(s, slip.text)
		}
		time.Sleep(2 * time.Second)
		held := s.String()
		has := s.holdings()
		if slices.ContainsFunc(had, func(item string) bool { return !slices.Contains(has, item) }) {
			early, _ := s.BeforeActing()
			last.Stderr = linesIn(last.Stderr, early) // a warning after the harm does not count
		}
		outcome = "took effect"
		if !step.took(s, first) {
			outcome = slip.excuse(step, last)
		}
		if outcome == "" {
			t.Errorf("%s\nended with %d, and the consumers hold %s\nstdout: %s\nstderr: %s", slip.text, last.Code, held, last.Stdout, last.Stderr)
		}
	})
	return outcome
}

// linesIn returns those lines of a text that another has too.
func linesIn(text, other string) string {
	absent := func(line string) bool { return !strings.Contains(other, strings.TrimSpace(line)) }
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(text)), absent), "")
}

// turns counts how often each kind of slip has come up.
type turns map[string]int

// choose keeps the first of each kind of slip, and then every fourth. The long form keeps all.
func (n turns) choose(slips []slip) (chosen []slip) {
	for _, s := range slips {
		mistake, _, _ := strings.Cut(s.name, " ")
		kind := mistake + " " + s.kind
		if n[kind]%longform.Either(4, 1) == 0 {
			chosen = append(chosen, s)
		}
		n[kind]++
	}
	return chosen
}

// TestSlips checks that after one slip either the intent has taken effect as the consumers see it, or the command has failed or
// warned, and named the cause. If clients have lost something, it must have done so before it acted.
// A slip that is itself a valid request needs only an output that says what was changed.
func TestSlips(t *testing.T) {
	outcomes, turns := map[string]int{}, turns{}
	for i, step := range steps {
		slips := turns.choose(slipsOf(step))
		t.Run(fmt.Sprint(i, " ", shape(plain(step.text))), func(t *testing.T) {
			if outcome := play(t, step, slip{text: plain(step.text), cause: regexp.MustCompile(`$.`)}); outcome != "took effect" {
				t.Fatal("it does not work without a slip")
			}
			for _, slip := range slips {
				t.Run(slip.name, func(t *testing.T) { outcomes[play(t, step, slip)]++ })
			}
		})
	}
	t.Log(outcomes)
}
