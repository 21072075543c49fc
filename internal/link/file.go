package link

import (
	"errors"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

// maxFileBytes is the limit of a settings file.
const maxFileBytes = 256 << 10

// Load returns the settings with the links that File has now. Without a File it returns them as they are.
func (s Settings) Load() (Settings, error) {
	if s.File == "" {
		return s, nil
	}
	raw, err := input.ReadFile(s.File, maxFileBytes)
	if err != nil {
		return s, fmt.Errorf("links-file: %w", err)
	}
	links, err := parseFile(raw)
	if err != nil {
		return s, fmt.Errorf("links-file %s: %w", s.File, err)
	}
	s.Links = links
	return s, nil
}

// parseFile takes the key links as a settings file has it, or only its list. It refuses an empty file, which may have been cut short.
func parseFile(raw []byte) ([]Link, error) {
	list, err := yamldoc.Parse(raw)
	if err != nil {
		return nil, err
	}
	if _, isList := list.Items(); !isList {
		list, err = listUnderKey(list)
		if err != nil {
			return nil, err
		}
	}
	if list.Null() {
		return nil, errors.New(`has no link: for none, write "links: []"`)
	}
	parsed, err := ParseSettings(list)
	return parsed.Links, err
}

func listUnderKey(document yamldoc.Value) (list yamldoc.Value, err error) {
	const form = `the file has only the key links, with a list in which each link begins with "- name:"`
	if _, err := document.Text(); err == nil && !document.Null() {
		return list, fmt.Errorf("line %d: %s", document.Line(), form)
	}
	fields, err := document.Fields()
	if err != nil {
		return list, err
	}
	for _, f := range fields {
		if f.Key != "links" {
			return list, fmt.Errorf("line %d: %s is not expected here: %s", f.Line, yamldoc.Quote(f.Key), form)
		}
		list = f.Value
	}
	return list, nil
}

// Reload is Load for a running node, whose links are those of s. It takes only added namespaces and a new ttl, so that a file
// that was cut short removes nothing. With an error it returns s.
func (s Settings) Reload() (next Settings, changed bool, err error) {
	next, err = s.Load()
	if err != nil {
		return s, false, fmt.Errorf("%w; the links from before stay in use, but the node could not start again", err)
	}
	changed, err = compareLinks(s.Links, next.Links)
	if err != nil {
		return s, false, fmt.Errorf("links-file %s: %w, which needs a restart; until then, nothing of the changed file is in use", s.File, err)
	}
	return next, changed, nil
}

// compareLinks fails for a change that a running node does not take.
func compareLinks(before, after []Link) (changed bool, err error) {
	for _, l := range after {
		if !slices.ContainsFunc(before, func(old Link) bool { return old.Name == l.Name }) {
			return false, fmt.Errorf("link %s is new", l.Name)
		}
	}
	for _, old := range before {
		i := slices.IndexFunc(after, func(l Link) bool { return l.Name == old.Name })
		if i < 0 {
			return false, fmt.Errorf("link %s is removed", old.Name)
		}
		l := after[i]
		if what := old.otherChange(l); what != "" {
			return false, fmt.Errorf("link %s %s", l.Name, what)
		}
		changed = changed || len(l.Mirror) > len(old.Mirror) || len(l.Lend) > len(old.Lend) || l.TTL != old.TTL
	}
	return changed, nil
}

// otherChange describes a difference that is neither an added namespace nor a new ttl, or is "".
func (l *Link) otherChange(next Link) string {
	for _, m := range l.Mirror {
		if !slices.Contains(next.Mirror, m) {
			return "no longer mirrors " + m.From + " to " + m.To
		}
	}
	for _, id := range l.Lend {
		if !slices.Contains(next.Lend, id) {
			return "no longer exports " + id
		}
	}
	switch {
	case !slices.Equal(slices.Sorted(slices.Values(l.Servers)), slices.Sorted(slices.Values(next.Servers))):
		return "has other servers"
	case l.TokenFile != next.TokenFile || l.CAFile != next.CAFile || l.CertFile != next.CertFile || l.KeyFile != next.KeyFile:
		return "names other files"
	case l.TTL != 0 && next.TTL == 0:
		return "has lost its ttl"
	}
	return ""
}
