package configapi

import (
	"fmt"
	"iter"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// state is the newest view that this node can get.
type state struct {
	configservice.View
	// unconfirmed is nil if the view is confirmed. Otherwise it is the response in place of "absent".
	unconfirmed error
}

// state is confirmed if there is a majority, and otherwise this node's own.
func (c call) state() (state, error) {
	view, unconfirmed := c.configs().Confirmed(c.Context())
	if unconfirmed == nil {
		return state{View: view}, nil
	}
	view, err := c.configs().Local(c.Context())
	return state{view, unconfirmed}, err
}

// page is one page of a list.
type page[T any] struct {
	Total  int `json:"totalCount"`
	Number int `json:"pageNumber"`
	Pages  int `json:"pagesAvailable"`
	Items  []T `json:"pageItems"`
}

// paging is the page that a request asks for.
type paging struct{ number, size int }

func (c call) paging() (p paging, err error) {
	if p.number, err = c.Number("pageNo", 1); err != nil {
		return p, err
	}
	if p.size, err = c.Number("pageSize", 100); err != nil {
		return p, err
	}
	switch {
	case p.number > 0 && p.size > 0:
		return p, nil
	case !c.V3:
		return p, request.Illegal("pageNo and pageSize must be greater than zero")
	case p.number < 1:
		return p, notPositive("pageNo", p.number)
	}
	return p, notPositive("pageSize", p.size)
}

func notPositive(param string, value int) error {
	return request.Illegal(fmt.Sprintf("Required parameter '%s' should be positive integer, current is %d", param, value))
}

// errLongPage refuses what a page would hold, not its size as asked: tools ask for a huge page to get
// everything, and would not notice that it was cut.
var errLongPage = request.Illegal(fmt.Sprintf("a page may hold at most %d configurations and %d bytes of content: lower pageSize", maxBatch, maxPageBytes))

// maxPageBytes bounds the contents on one page.
const maxPageBytes = 32 << 20

// pageOf counts all items, and makes rows of those on the page.
func pageOf[T, R any](p paging, all iter.Seq[T], row func(T) R) (page[R], error) {
	out := page[R]{Number: p.number, Items: []R{}}
	for item := range all {
		if out.Total/p.size == p.number-1 {
			if len(out.Items) == maxBatch {
				return out, errLongPage
			}
			out.Items = append(out.Items, row(item))
		}
		out.Total++
	}
	if out.Total > 0 {
		out.Pages = (out.Total-1)/p.size + 1
	}
	return out, nil
}
