package form

import (
	"fmt"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Page reads pageNo and pageSize, both needed; what is no number is 0.
func Page(r *request.Context) (pageNo, pageSize int, err error) {
	no, err := r.Required("pageNo")
	if err != nil {
		return 0, 0, err
	}
	size, err := r.Required("pageSize")
	if err != nil {
		return 0, 0, err
	}
	return request.LenientInteger(no), request.LenientInteger(size), nil
}

// PageOf are the bounds of a page, counted from 1; a page before the first is the first
// and one beyond the last is empty. A negative size is refused with Java's own text.
func PageOf(count, pageNo, pageSize int) (from, to int, err error) {
	if pageSize < 0 {
		return 0, 0, request.Illegal(fmt.Sprintf("fromIndex(0) > toIndex(%d)", pageSize))
	}
	from, to = registry.Page(count, pageNo, pageSize)
	return from, to, nil
}
