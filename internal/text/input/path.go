package input

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
)

var (
	variable  = regexp.MustCompile(`\$\{[^}]*\}|^\$[A-Za-z_]\w*`)
	otherHome = regexp.MustCompile(`^~[^/]+/`)
)

// Path is ExpandPath, unless something has exactly the typed name: that is never passed over.
func Path(text string) (string, error) {
	if _, err := os.Lstat(text); err == nil {
		return text, nil
	}
	return ExpandPath(text)
}

// ExpandPath trims a path and does what a shell would have done with a leading ~ or $NAME and
// with ${NAME}. A variable without a value is an error.
func ExpandPath(text string) (path string, err error) {
	path = Word(text)
	if otherHome.MatchString(path) {
		return "", errors.New("~USER is not expanded: write the full path")
	}
	path = variable.ReplaceAllStringFunc(path, func(reference string) string {
		value := Trim(os.Getenv(strings.Trim(reference, "${}")))
		if value == "" {
			err = fmt.Errorf("%s has no value in the environment: write the full path", reference)
		}
		return value
	})
	if err != nil {
		return "", err
	}
	if path == "~" || strings.HasPrefix(path, "~/") || strings.HasPrefix(path, "~"+string(os.PathSeparator)) {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", fmt.Errorf("~ is unknown (%w): write the full path", err)
		}
		path = home + path[1:]
	}
	return path, nil
}
