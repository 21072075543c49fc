package webhook

import (
	"errors"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

const keys = "name, format, url-file, secret-file, events and namespaces"

// ParseSettings reads and checks the list in a settings file. Its errors name the line, and quote nothing that
// could be a secret.
func ParseSettings(list yamldoc.Value) (s Settings, err error) {
	items, isList := list.Items()
	if !isList && !list.Null() {
		return s, fmt.Errorf("line %d: must be a list, in which each webhook begins with \"- name:\"", list.Line())
	}
	for _, item := range items {
		h, err := parseHook(item, s.Hooks)
		if err != nil {
			return Settings{}, err
		}
		s.Hooks = append(s.Hooks, h)
	}
	return s, nil
}

func parseHook(item yamldoc.Value, earlier []Hook) (h Hook, err error) {
	if _, err := item.Text(); err == nil {
		return h, fmt.Errorf("line %d: a webhook has the keys %s", item.Line(), keys)
	}
	fields, err := item.Fields()
	if err != nil {
		return h, err
	}
	lines := map[string]int{}
	for _, f := range fields {
		key := strings.ToLower(f.Key)
		if err := h.set(key, f.Value); err != nil {
			return h, fmt.Errorf("line %d: %w", f.Line, err)
		}
		if lines[key] != 0 {
			return h, fmt.Errorf("line %d: %s is in line %d already", f.Line, key, lines[key])
		}
		lines[key] = f.Line
	}
	if bad := new(FieldError); errors.As(h.Validate(earlier), &bad) {
		return h, fmt.Errorf("line %d: %w", max(lines[bad.Key], item.Line()), bad)
	}
	return h, nil
}

func (h *Hook) set(key string, v yamldoc.Value) (err error) {
	switch key {
	case "name":
		h.Name, err = word(v)
	case "format":
		h.Format, err = word(v)
		h.Format = strings.ToLower(h.Format)
	case "url-file":
		h.URLFile, err = path(v)
	case "secret-file":
		h.SecretFile, err = path(v)
	case "events":
		h.Events, err = words(v)
		for i, name := range h.Events {
			h.Events[i] = strings.TrimSuffix(strings.ToLower(name), ".*")
		}
	case "namespaces":
		h.Namespaces, err = words(v)
	case "url", "secret":
		err = fmt.Errorf("is a secret: put it into a file, and name that with %s-file", key)
	default:
		return fmt.Errorf("unknown key: %s is none of %s", quote(key), keys)
	}
	if err != nil {
		return &FieldError{key, err.Error()}
	}
	return nil
}

func word(v yamldoc.Value) (string, error) {
	text, err := v.Text()
	if err != nil {
		return "", errors.New("must be a single value")
	}
	return input.Trim(text), nil
}

func path(v yamldoc.Value) (string, error) {
	text, err := word(v)
	if err != nil || text == "" {
		return "", errors.New("must name a file")
	}
	if text, err = input.Path(text); err != nil {
		return "", errors.New("names a home directory or a variable that has no value")
	}
	return text, nil
}

// words reads a list, or one text with commas. An empty one is refused: it could mean all or none.
func words(v yamldoc.Value) (all []string, err error) {
	items, isList := v.Items()
	if !isList {
		items = []yamldoc.Value{v}
	}
	for _, item := range items {
		text, err := item.Text()
		if err != nil {
			return nil, errors.New("must be a list of words")
		}
		all = append(all, input.List(text)...)
	}
	if len(all) == 0 {
		return nil, errors.New("is empty: leave the key out for all")
	}
	return all, nil
}
