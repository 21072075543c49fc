package rest

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"iter"
	"sort"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/httpapi/internal/jsonsize"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Paging holds the parameters of a list.
type Paging struct {
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"10000"`
	Cursor string `query:"cursor" doc:"The field next of the previous page."`
	// request pays for the page. It is nil outside a request.
	request *request.Context
}

// pagedInput is an input that embeds Paging.
type pagedInput interface{ paidBy(*request.Context) }

var _ pagedInput = (*Paging)(nil)

func (p *Paging) paidBy(r *request.Context) { p.request = r }

// scanBytes is the work of looking at one item, as bytes read.
const scanBytes = 64

// rowCopies is the memory of a row per byte of its JSON.
const rowCopies = 2

// reserve reserves the memory of a row, and adds its size to that of the page. full reports that the node
// could not build a larger page.
func (p Paging) reserve(row any, pageBytes *int) (full bool, err error) {
	if p.request == nil {
		return false, nil
	}
	size := jsonsize.Of(row)
	*pageBytes += size
	return *pageBytes > p.request.MaxJSON(), p.request.Reserve(rowCopies * size)
}

// badCursor is the error for a cursor that the server did not issue.
func (p Paging) badCursor() error {
	return registry.Invalid("cursor", p.Cursor, "must be the field next of an earlier answer")
}

// Paginate cuts one page out of items, which must ascend bytewise by the key that appendKey writes.
// The cursor is the key of the page's last item, so it holds at every node, and an item that stays
// in place is listed exactly once however the others change. A page of large items may end before the limit.
func Paginate[T, V any](
	p Paging, items iter.Seq[T], appendKey func([]byte, T) []byte, view func(T) V,
) (apiv1.Page[V], error) {
	return paginate(p, items, appendKey, view, true)
}

// PaginateGroups is Paginate for items that come in slices. It reads only the groups of the page and the few that a
// binary search for the cursor needs, and counts the others by their lengths. The keys of a group's items must begin with what
// appendPrefix writes, which ascends and is no start of another group's prefix.
func PaginateGroups[G, T, V any](
	p Paging, groups []G, appendPrefix func([]byte, G) []byte, itemsOf func(G) []T, appendRest func([]byte, T) []byte, view func(G, T) V,
) (apiv1.Page[V], error) {
	after, _ := base64.RawURLEncoding.DecodeString(p.Cursor) // paginate reports the error
	first := sort.Search(len(groups), func(i int) bool {
		prefix := appendPrefix(nil, groups[i])
		return bytes.Compare(prefix, after[:min(len(prefix), len(after))]) >= 0
	})
	var group G // that of the last item
	items := func(yield func(T) bool) {
		for _, group = range groups[first:] {
			for _, item := range itemsOf(group) {
				if !yield(item) {
					return
				}
			}
		}
	}
	appendKey := func(key []byte, item T) []byte { return appendRest(appendPrefix(key, group), item) }
	page, err := paginate(p, items, appendKey, func(item T) V { return view(group, item) }, false)
	page.Total = 0
	for _, g := range groups {
		page.Total += len(itemsOf(g))
	}
	return page, err
}

// paginate goes on after the page only to count.
func paginate[T, V any](
	p Paging, items iter.Seq[T], appendKey func([]byte, T) []byte, view func(T) V, counts bool,
) (apiv1.Page[V], error) {
	page := apiv1.Page[V]{Items: []V{}}
	after, err := base64.RawURLEncoding.DecodeString(p.Cursor)
	if err != nil {
		return page, p.badCursor()
	}
	var key []byte
	var work bulk.Work
	defer work.Pause()
	size, full := 0, false
	for item := range items {
		work.Did(scanBytes)
		page.Total++
		if len(page.Items) < p.Limit && !full {
			if key = appendKey(key[:0], item); string(key) > string(after) {
				work.Pause() // a view or a reservation may wait
				page.Items = append(page.Items, view(item))
				if full, err = p.reserve(&page.Items[len(page.Items)-1], &size); err != nil {
					return page, err
				}
			}
		} else if page.Next == "" {
			page.Next = base64.RawURLEncoding.EncodeToString(key)
			if !counts {
				break
			}
		}
	}
	return page, nil
}

// AppendKey appends a key that sorts by its first part, then by its second, and so on.
func AppendKey(key []byte, parts ...string) []byte {
	for _, part := range parts {
		key = append(append(key, part...), 0)
	}
	return key
}

// ByName is the key function of a list of names.
func ByName(key []byte, name string) []byte { return AppendKey(key, name) }

// Map converts each item. The result is never nil, so it is encoded as a JSON array.
func Map[T, V any](items []T, view func(T) V) []V {
	views := make([]V, 0, len(items))
	for _, item := range items {
		views = append(views, view(item))
	}
	return views
}

// Before is the cursor of a feed: a position below which the page begins, 0 for the first page.
func (p Paging) Before() (uint64, error) {
	position, err := strconv.ParseUint(cmp.Or(p.Cursor, "0"), 10, 64)
	if err != nil {
		return 0, p.badCursor()
	}
	return position, nil
}

// Feed makes a page of items, whose positions descend. An item beyond the limit shows that there
// is a next page.
func Feed[T any](p Paging, items []T, position func(T) uint64) apiv1.Feed[T] {
	if len(items) <= p.Limit {
		return apiv1.Feed[T]{Items: append([]T{}, items...)}
	}
	return apiv1.Feed[T]{Items: items[:p.Limit], Next: strconv.FormatUint(position(items[p.Limit-1]), 10)}
}
