package request

import (
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// IsTrue is a boolean that Nacos reads with its converter: true, on, yes, t and y in any
// case are true, every other text is false, `1` included.
func IsTrue(v string) bool {
	switch len(v) {
	case 1:
		return v == "t" || v == "y" || v == "T" || v == "Y"
	case 2:
		return strings.EqualFold(v, "on")
	case 3:
		return strings.EqualFold(v, "yes")
	case 4:
		return strings.EqualFold(v, "true")
	}
	return false
}

// Integer is Java's Integer.parseInt: an optional sign and digits, within 32 bits.
func Integer(v string) (int, error) {
	n, err := strconv.ParseInt(v, 10, 32)
	if err != nil {
		return 0, notNumber(v)
	}
	return int(n), nil
}

// LenientInteger is integer with 0 for every text that is no number.
func LenientInteger(v string) int {
	n, err := Integer(JavaTrim(v))
	if err != nil {
		return 0
	}
	return n
}

// Port reads a port: a Java integer from 0 to 65535. Nacos 1.4.7 accepts any integer.
func Port(v string) (uint16, error) {
	n, err := Integer(v)
	if err != nil {
		return 0, InNacos2(err, http.StatusBadRequest, "Param 'port' is illegal, the value should be between 0 and 65535.\r\n")
	}
	if n < 0 || n > math.MaxUint16 {
		return 0, registry.Invalid("port", v, "must be a number from 0 to 65535")
	}
	return uint16(n), nil
}

// Double is Java's Double.parseDouble: decimal or hexadecimal, blanks around it and a
// type suffix allowed; NaN and Infinity are numbers, and too large is Infinity.
func Double(v string) (float64, error) {
	s := JavaTrim(v)
	if n := len(s); n > 1 && strings.IndexByte("fFdD", s[n-1]) >= 0 {
		s = s[:n-1]
	}
	switch unsigned := strings.TrimLeft(s, "+-"); {
	case unsigned == "NaN" || unsigned == "Infinity":
	case unsigned == "" || strings.IndexByte(".0123456789", unsigned[0]) < 0 || strings.IndexByte(s, '_') >= 0:
		return 0, notNumber(v)
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil && !math.IsInf(f, 0) {
		return 0, notNumber(v)
	}
	return f, nil
}

// Weight reads a weight. Out of range is Nacos' own refusal; what is no number at all
// (NaN passes there) is refused by name.
func Weight(v string) (float64, error) {
	w, err := Double(v)
	if err != nil {
		return 0, err
	}
	if math.IsNaN(w) {
		return 0, registry.Invalid("weight", v, "must be a number from 0 to 10000")
	}
	return w, nil
}

// CheckWeight refuses a weight out of range with the text of Nacos.
func CheckWeight(w float64) error {
	if w < 0 || w > registry.MaxWeight {
		return Raised(http.StatusBadRequest, "instance format invalid: The weights range from 0.0 to 10000.0")
	}
	return nil
}

// Threshold reads a protect threshold, 0 to 1.
func Threshold(v string) (float64, error) {
	f, err := Double(v)
	if err != nil || registry.ValidateProtectThreshold(f) != nil {
		return 0, registry.Invalid("protectThreshold", v, "must be a number from 0 to 1")
	}
	return f, nil
}

// JavaTrim is String.trim: everything up to the blank goes, at both ends.
func JavaTrim(s string) string {
	for s != "" && s[0] <= ' ' {
		s = s[1:]
	}
	for s != "" && s[len(s)-1] <= ' ' {
		s = s[:len(s)-1]
	}
	return s
}
