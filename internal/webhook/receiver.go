package webhook

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"strings"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// maxFileBytes bounds a file with a URL or with keys.
const maxFileBytes = 16 << 10

// Receiver is a webhook with the content of its files.
type Receiver struct {
	format format
	url    url.URL
	// secrets has several only for Standard, while its key is replaced.
	secrets []string
}

// Load reads the files of a valid webhook. The error is a *FieldError.
func (h Hook) Load() (*Receiver, error) {
	r := &Receiver{format: formats[h.FormatName()]}
	if err := r.loadURL(h.URLFile); err != nil {
		return nil, &FieldError{Key: "url-file", Problem: err.Error()}
	}
	if h.SecretFile != "" {
		if err := r.loadSecrets(h.SecretFile); err != nil {
			return nil, &FieldError{Key: "secret-file", Problem: err.Error()}
		}
	}
	return r, nil
}

func (r *Receiver) loadURL(path string) error {
	lines, err := readLines(path)
	if err != nil {
		return err
	}
	u, err := url.Parse(lines[0])
	if err != nil || len(lines) > 1 || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" || strings.ContainsFunc(lines[0], unicode.IsSpace) {
		return errors.New("the file must hold one URL that begins with https:// or http://")
	}
	r.url = *u
	return nil
}

func (r *Receiver) loadSecrets(path string) (err error) {
	if r.secrets, err = readLines(path); err != nil {
		return err
	}
	if r.format.secret == needsSecret {
		return checkStandardKeys(r.secrets)
	}
	if len(r.secrets) > 1 {
		return errors.New("the file must hold one line: the robot's secret")
	}
	return nil
}

// readLines returns at least one line, and no comment. Its errors leave out the path, which may be the secret
// itself, typed in place of a file's name.
func readLines(path string) (lines []string, err error) {
	raw, err := input.ReadFile(path, maxFileBytes)
	if cause := new(fs.PathError); errors.As(err, &cause) {
		return nil, fmt.Errorf("the file cannot be read: %w", cause.Err)
	}
	if err == nil {
		raw, err = input.Text(raw)
	}
	if err != nil {
		return nil, fmt.Errorf("the file is no text of at most %d bytes", maxFileBytes)
	}
	for line := range strings.Lines(string(raw)) {
		if line = input.Word(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return nil, errors.New("the file is empty")
	}
	return lines, nil
}
