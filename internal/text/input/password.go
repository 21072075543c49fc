package input

import (
	"errors"
	"fmt"
	"unicode/utf8"
)

// CheckPasswordEnds refuses a new password from a file or a pipe that has what an editor hides or a shell would drop. Its owner
// would type it without that, and be locked out. The error continues "the password", and shows none of its visible text.
func CheckPasswordEnds(password string) error {
	if password == Word(password) {
		return nil
	}
	if first, _ := utf8.DecodeRuneInString(password); Trim(string(first)) == "" {
		return fmt.Errorf("begins with %s; remove it", blankName(first))
	}
	if last, _ := utf8.DecodeLastRuneInString(password); Trim(string(last)) == "" {
		return fmt.Errorf("ends with %s; remove it", blankName(last))
	}
	return errors.New("is enclosed in quotes; remove them")
}

func blankName(r rune) string {
	switch r {
	case ' ':
		return "a space"
	case '\t':
		return "a tab"
	case '\u00a0', '\u202f':
		return "a no-break space"
	}
	return fmt.Sprintf("the invisible character %U", r)
}
