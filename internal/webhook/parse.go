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
	s.Hooks, err = yamldoc.Entries[Hook]{Noun: "webhook", Keys: keys, Set: (*Hook).set, Validate: (*Hook).Validate}.Parse(list)
	return s, err
}

func (h *Hook) set(key string, v yamldoc.Value) (err error) {
	switch key {
	case "name":
		h.Name, err = v.Word()
	case "format":
		h.Format, err = v.Word()
		h.Format = strings.ToLower(h.Format)
	case "url-file":
		h.URLFile, err = v.Path()
	case "secret-file":
		h.SecretFile, err = v.Path()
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
		err = yamldoc.ErrUnknownKey
	}
	return err
}

// words reads a list, or one text with commas. An empty one is refused: it could mean all or none.
func words(v yamldoc.Value) (all []string, err error) {
	all, err = v.Words(input.List)
	if err == nil && len(all) == 0 {
		return nil, errors.New("is empty: leave the key out for all")
	}
	return all, err
}
