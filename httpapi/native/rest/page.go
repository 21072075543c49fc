package rest

import (
	"encoding/base64"
	"iter"

	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

// Paging holds the parameters of a list.
type Paging struct {
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"10000"`
	Cursor string `query:"cursor" doc:"The field next of the previous page."`
}

// BadCursor is the error for a cursor that the server did not issue.
func (p Paging) BadCursor() error {
	return registry.Invalid("cursor", p.Cursor, "must be the field next of an earlier answer")
}

// Paginate cuts one page out of items, which must ascend bytewise by the key that appendKey writes.
// The cursor is the key of the page's last item, so it holds at every node, and an item that stays
// in place is listed exactly once however the others change.
func Paginate[T, V any](
	p Paging, items iter.Seq[T], appendKey func([]byte, T) []byte, view func(T) V,
) (apiv1.Page[V], error) {
	page := apiv1.Page[V]{Items: []V{}}
	after, err := base64.RawURLEncoding.DecodeString(p.Cursor)
	if err != nil {
		return page, p.BadCursor()
	}
	var key []byte
	for item := range items {
		page.Total++
		if len(page.Items) < p.Limit {
			if key = appendKey(key[:0], item); string(key) > string(after) {
				page.Items = append(page.Items, view(item))
			}
		} else if page.Next == "" {
			page.Next = base64.RawURLEncoding.EncodeToString(key)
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
