package input

import (
	"encoding/csv"
	"errors"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Bool reads true, yes, on, 1 and their opposites, in any case.
func Bool(text string) (bool, error) {
	switch strings.ToLower(Word(text)) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, errors.New("must be true or false (also yes, no, on, off, 1, 0)")
}

// Integer returns a whole number in plain decimal digits. A leading zero does not make it octal;
// 0x1f, 0o17, 0b11, 30_000, 3.0 and 1e3 are read as in YAML.
func Integer(text string) (string, error) {
	text = Word(text)
	if _, err := strconv.ParseUint(text, 10, 64); err == nil {
		return strings.TrimLeft(text[:len(text)-1], "0") + text[len(text)-1:], nil
	}
	n, err := Number(text)
	if err != nil || n != math.Trunc(n) || math.Abs(n) > 1<<53 {
		return "", errors.New("must be a whole number such as 3000")
	}
	return strconv.FormatInt(int64(n), 10), nil
}

// Number reads a finite number. It refuses a comma, since 1,500 has two readings.
func Number(text string) (float64, error) {
	text = strings.ReplaceAll(Word(text), "_", "")
	if n, err := strconv.ParseFloat(text, 64); err == nil && !math.IsNaN(n) && !math.IsInf(n, 0) {
		return n, nil
	}
	if n, err := strconv.ParseInt(text, 0, 64); err == nil {
		return float64(n), nil
	}
	return 0, errors.New("must be a number such as 2 or 0.5")
}

var (
	// afterUnit and beforeUnit match the spaces of "1h 30 m", and not that of "1 5s".
	afterUnit  = regexp.MustCompile(`([a-z])\s+`)
	beforeUnit = regexp.MustCompile(`\s+([a-zµμ])`)
	days       = regexp.MustCompile(`^([-+]?)([\d.]+)d([\d.].*)?$`)
)

// Duration reads a Go duration that may begin with days of 24 hours, such as 1d12h.
func Duration(text string) (time.Duration, error) {
	text = beforeUnit.ReplaceAllString(afterUnit.ReplaceAllString(Word(text), "$1"), "$1")
	if m := days.FindStringSubmatch(text); m != nil {
		text = m[1] + strings.Repeat(m[2]+"h", 24) + m[3] // ParseDuration adds up, and notices an overflow
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, errors.New("must be a duration with a unit (ms, s, m, h or d) such as 30s, 1h30m or 7d")
	}
	return d, nil
}

// List splits text at commas and line ends, trims the items and leaves out empty ones. An item
// in double quotes may hold commas.
func List(text string) (items []string) {
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		r := csv.NewReader(strings.NewReader(Trim(line)))
		r.LazyQuotes, r.TrimLeadingSpace = true, true
		fields, _ := r.Read() // with lazy quotes only an empty line is an error
		for _, field := range fields {
			if item := Trim(field); item != "" {
				items = append(items, item)
			}
		}
	}
	return items
}

// Addresses is List for hosts, networks and URLs, which spaces and semicolons separate too.
func Addresses(text string) (items []string) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;，", r) }
	for field := range strings.FieldsFuncSeq(Word(text), separates) {
		if item := Word(field); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// Time reads RFC 3339, also with a space for the T or without seconds. A time without a zone is
// refused: it would depend on the machine.
func Time(text string) (time.Time, error) {
	text = strings.ReplaceAll(strings.Replace(strings.ToUpper(Word(text)), " ", "T", 1), " ", "")
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, nil
		}
	}
	return time.Time{}, errors.New("must be a date and time with a zone, such as 2030-01-02T15:04:05Z or 2030-01-02T15:04:05+08:00")
}
