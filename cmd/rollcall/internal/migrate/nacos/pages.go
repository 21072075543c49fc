package nacos

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
)

const (
	pageSize = 500
	// maxPasses bounds how often a list that changes between its pages is read.
	maxPasses = 4
	// maxItems bounds the length of a list.
	maxItems = 1_000_000
)

// page has the fields of all paged answers.
type page[T any] struct {
	Count, TotalCount                         *int
	ServiceList, List, PageItems, Subscribers []T
}

func getPage[T any](ctx context.Context, c *Client, path string, params url.Values, number, size int,
) (items []T, total int, err error) {
	var p page[T]
	params = with(params, "pageNo", strconv.Itoa(number), "pageSize", strconv.Itoa(size))
	if err := c.get(ctx, path, params, &p); err != nil {
		return nil, 0, err
	}
	count := cmp.Or(p.Count, p.TotalCount)
	if count == nil || *count > maxItems { // any other JSON object would pass for an empty list
		return nil, 0, &Error{path, http.StatusOK, fmt.Sprintf("not a list of at most %d items", maxItems)}
	}
	return slices.Concat(p.ServiceList, p.List, p.PageItems, p.Subscribers), *count, nil
}

// getAll reads a paged list. Pages are offsets into a list that changes, so they can skip
// an item. getAll therefore asks for a long list again as a single page, and turns pages only
// if the server limits their size.
func getAll[T any](ctx context.Context, c *Client, path string, params url.Values) ([]T, error) {
	size := pageSize
	for range maxPasses {
		items, total, err := getPage[T](ctx, c, path, params, 1, size)
		if err != nil || len(items) >= total {
			return items, err
		}
		if len(items) == size {
			size = total + pageSize
			continue
		}
		for number, limit := 2, len(items); limit > 0; number++ {
			more, count, err := getPage[T](ctx, c, path, params, number, limit)
			if err != nil {
				return nil, err
			}
			if count != total || len(more) == 0 {
				break
			}
			if items = append(items, more...); len(items) >= total {
				return items, nil
			}
		}
	}
	return nil, &Error{path, http.StatusOK, "the list changed each time it was read"}
}
