package yamldoc

import (
	"errors"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// FieldError is what is wrong with one key of an entry.
type FieldError struct{ Key, Problem string }

func (e *FieldError) Error() string { return e.Key + ": " + e.Problem }

// ErrUnknownKey is for Entries.Set to return.
var ErrUnknownKey = errors.New("unknown key")

// Entries reads a list of named mappings in a settings file. Unlike Decode, it quotes nothing that could be a secret.
type Entries[T any] struct {
	// Noun and Keys describe an entry in errors.
	Noun, Keys string
	// Set gets each key in lower case.
	Set func(entry *T, key string, v Value) error
	// Validate checks a whole entry. A *FieldError gets the line of its key.
	Validate func(entry *T, earlier []T) error
}

// Parse returns errors that name the line.
func (e Entries[T]) Parse(list Value) (all []T, err error) {
	items, isList := list.Items()
	if !isList && !list.Null() {
		return nil, fmt.Errorf("line %d: must be a list, in which each %s begins with \"- name:\"", list.Line(), e.Noun)
	}
	for _, item := range items {
		entry, err := e.parseOne(item, all)
		if err != nil {
			return nil, err
		}
		all = append(all, entry)
	}
	return all, nil
}

func (e Entries[T]) parseOne(item Value, earlier []T) (entry T, err error) {
	if _, err := item.Text(); err == nil {
		return entry, fmt.Errorf("line %d: a %s has the keys %s", item.Line(), e.Noun, e.Keys)
	}
	fields, err := item.Fields()
	if err != nil {
		return entry, err
	}
	lines := map[string]int{}
	for _, f := range fields {
		key := strings.ToLower(f.Key)
		err := e.Set(&entry, key, f.Value)
		switch {
		case errors.Is(err, ErrUnknownKey):
			return entry, fmt.Errorf("line %d: %w: %s is none of %s", f.Line, err, Quote(key), e.Keys)
		case err != nil:
			return entry, fmt.Errorf("line %d: %w", f.Line, &FieldError{key, err.Error()})
		case lines[key] != 0:
			return entry, fmt.Errorf("line %d: %s is in line %d already", f.Line, key, lines[key])
		}
		lines[key] = f.Line
	}
	err = e.Validate(&entry, earlier)
	if bad, is := errors.AsType[*FieldError](err); is {
		err = fmt.Errorf("line %d: %w", max(lines[bad.Key], item.Line()), bad)
	}
	return entry, err
}

// Quote is a word of the settings for an error message, unless it could be a URL or a key in the wrong place.
func Quote(word string) string {
	if len(word) > 20 || strings.ContainsAny(word, "/:=") {
		return "the value"
	}
	return fmt.Sprintf("%q", word)
}

// Word reads a single value, trimmed.
func (v Value) Word() (string, error) {
	text, err := v.Text()
	if err != nil {
		return "", errors.New("must be a single value")
	}
	return input.Trim(text), nil
}

// Path reads the name of a file as input.Path does.
func (v Value) Path() (string, error) {
	text, err := v.Word()
	if err != nil || text == "" {
		return "", errors.New("must name a file")
	}
	text, err = input.Path(text)
	if err != nil {
		return "", errors.New("names a home directory or a variable that has no value")
	}
	return text, nil
}

// Words reads a list or one text, and splits each text, for example with input.List.
func (v Value) Words(split func(string) []string) (all []string, err error) {
	items, isList := v.Items()
	if !isList {
		items = []Value{v}
	}
	for _, item := range items {
		text, err := item.Text()
		if err != nil {
			return nil, errors.New("must be a list of words")
		}
		all = append(all, split(text)...)
	}
	return all, nil
}
