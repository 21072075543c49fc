package api

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// NoMinimum is the word that unsets a service's minimum of instances.
const NoMinimum = "none"

// ParseMinimum reads a minimum of instances up to limit. It is nil for NoMinimum.
func ParseMinimum(text string, limit int) (*int, error) {
	if strings.EqualFold(input.Word(text), NoMinimum) {
		return nil, nil
	}
	digits, notWhole := input.Integer(text)
	n, err := strconv.Atoi(digits)
	if notWhole != nil || err != nil || n < 0 || n > limit {
		return nil, fmt.Errorf("%.80q: must be a whole number from 0 to %d, or %s", text, limit, NoMinimum)
	}
	return &n, nil
}

// SetMinimum is the request that sets a service's minimum of instances, or for nil unsets it.
func SetMinimum(key apiv1.ServiceKey, n *int) Request {
	r := Request{Method: http.MethodDelete, Path: Path("service", "minimum"), Query: ServiceQuery(key)}
	if n != nil {
		r.Method, r.Body = http.MethodPut, apiv1.ServiceMinimum{MinInstances: *n}
	}
	return r
}
