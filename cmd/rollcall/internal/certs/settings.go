package certs

import (
	"slices"
	"strings"
)

// settings are the lines of an environment file. Comments and unknown lines keep their place.
type settings []string

func parseSettings(text []byte) settings {
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
}

func (s settings) text() string { return strings.Join(s, "\n") + "\n" }

// get returns the last value of a variable, which is the one in force.
func (s settings) get(name string) (value string) {
	for _, line := range s {
		if variable, text := splitSetting(line); variable == name {
			value = text
		}
	}
	return value
}

func (s *settings) set(name, value string) {
	s.remove(name)
	*s = append(*s, name+"="+value)
}

func (s *settings) remove(name string) {
	*s = slices.DeleteFunc(*s, func(line string) bool {
		variable, _ := splitSetting(line)
		return variable == name
	})
}

func splitSetting(line string) (name, value string) {
	name, value, _ = strings.Cut(line, "=")
	return strings.TrimSpace(name), strings.Trim(value, ` "'`)
}
