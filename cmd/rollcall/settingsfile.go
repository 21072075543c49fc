package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

// The limits of the settings file and of one list in it, with aliases expanded, in bytes.
const maxSettings, maxList = 256 << 10, 64 << 10

// settingsFile is the content of --config. The zero value stands for none.
type settingsFile struct {
	path     string
	text     []byte
	settings []setting
}

// setting is a key with its value as it is spelled; the items of a list are joined by commas.
type setting struct {
	key, text string
	line      int
	value     yamldoc.Value
	// notText says why the value has no text.
	notText error
}

// structured is the value of a flag whose key in the settings file holds mappings.
type structured interface {
	// SetYAML's errors name the line.
	SetYAML(yamldoc.Value) error
}

func (f settingsFile) place(s setting) string { return fmt.Sprintf("%s: line %d", f.path, s.line) }

func readSettings(path string) (file settingsFile, err error) {
	if file.path = path; path == "" {
		return file, nil
	}
	raw, err := input.ReadFile(path, maxSettings)
	if err != nil {
		return file, fmt.Errorf("--config: %w", err)
	}
	if file.text, err = input.Text(raw); err == nil {
		file.settings, err = parseSettings(file.text)
	}
	if err != nil {
		return file, fmt.Errorf("--config %s: %w", path, err)
	}
	return file, nil
}

func parseSettings(text []byte) (settings []setting, err error) {
	// A failed template or a full disk leaves such a file, and the defaults would drop its protections.
	if input.Trim(string(text)) == "" {
		return nil, errors.New("is empty; for no settings, write {} or a comment into it")
	}
	document, err := yamldoc.Parse(text)
	if err != nil {
		return nil, err
	}
	fields, err := document.Fields()
	for _, f := range fields {
		text, err := settingText(f.Value)
		settings = append(settings, setting{f.Key, text, f.Line, f.Value, err})
	}
	return settings, err
}

func settingText(v yamldoc.Value) (string, error) {
	items, isList := v.Items()
	if !isList {
		text, err := v.Text()
		if err != nil {
			return "", errors.New("must be a single value or a list, not a mapping")
		}
		return text, nil
	}
	texts, size := make([]string, len(items)), 0
	for i, item := range items {
		var err error
		if texts[i], err = settingText(item); err != nil {
			return "", err
		}
		if size += len(texts[i]) + 1; size > maxList {
			return "", fmt.Errorf("is longer than %d KiB", maxList>>10)
		}
	}
	return strings.Join(texts, ","), nil
}
