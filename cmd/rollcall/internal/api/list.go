package api

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// pageSize is the number of items that a list's first request asks for, and maxPage the most that a node gives.
const pageSize, maxPage = 1000, 10_000

// List reads all pages of a list. The result is not nil.
func List[T any](ctx context.Context, c *Client, path string, filter url.Values) ([]T, error) {
	return First[T](ctx, c, path, filter, 0)
}

// First is List for at most limit items; 0 means all.
func First[T any](ctx context.Context, c *Client, path string, filter url.Values, limit int) ([]T, error) {
	query, items := url.Values{}, []T{}
	maps.Copy(query, filter)
	largest := maxPage
	for {
		size := min(max(pageSize, 4*len(items)), largest) // for most lists, a node makes all rows to cut out one page
		if limit > 0 {
			size = min(size, limit-len(items))
		}
		query.Set("limit", strconv.Itoa(size))
		var page apiv1.Feed[T]
		err := c.Get(ctx, path, query, &page)
		if Status(err) == http.StatusRequestEntityTooLarge && size > pageSize { // the node has too little memory for requests
			largest = pageSize
			continue
		}
		if err != nil {
			return nil, err
		}
		items = append(items, page.Items...)
		if page.Next == "" || limit > 0 && len(items) >= limit {
			return items, nil
		}
		query.Set("cursor", page.Next)
	}
}

// ServiceQuery returns the parameters that select a service.
func ServiceQuery(k apiv1.ServiceKey) url.Values {
	return Query("namespace", k.Namespace, "group", k.Group, "service", k.Service)
}

// InstanceQuery returns the parameters that select an instance, without the zero parts of k.
func InstanceQuery(k apiv1.InstanceKey) url.Values {
	q := ServiceQuery(k.ServiceKey)
	maps.Copy(q, Query("cluster", k.Cluster, "ip", k.IP))
	if k.Port != 0 {
		q.Set("port", strconv.Itoa(int(k.Port)))
	}
	return q
}

// ExactInstanceQuery is InstanceQuery for a complete key, in which port 0 is a port.
func ExactInstanceQuery(k apiv1.InstanceKey) url.Values {
	q := InstanceQuery(k)
	q.Set("port", strconv.Itoa(int(k.Port)))
	return q
}

// ListIn is List for the given namespaces; none means all.
func ListIn[T any](ctx context.Context, c *Client, path string, namespaces []string) (all []T, err error) {
	if len(namespaces) == 0 {
		return List[T](ctx, c, path, nil)
	}
	for _, id := range namespaces {
		items, err := List[T](ctx, c, path, Query("namespace", id))
		if err != nil {
			return nil, err
		}
		all = append(all, items...)
	}
	return all, nil
}

// Pages reads all pages of a list that has more fields than its page. Those of whole are the last page's, and page is a part of whole.
func Pages[T any](ctx context.Context, c *Client, path string, filter url.Values, whole any, page *apiv1.Page[T]) ([]T, error) {
	return FirstPages(ctx, c, path, filter, whole, page, 0)
}

// FirstPages is Pages for at most limit items; 0 means all. If there are more, page.Next is not empty.
func FirstPages[T any](ctx context.Context, c *Client, path string, filter url.Values, whole any, page *apiv1.Page[T], limit int) ([]T, error) {
	query, items := url.Values{}, []T{}
	maps.Copy(query, filter)
	for {
		size := maxPage // each page may ask all members
		if limit > 0 {
			size = min(size, limit-len(items))
		}
		query.Set("limit", strconv.Itoa(size))
		*page = apiv1.Page[T]{}
		if err := c.Get(ctx, path, query, whole); err != nil {
			return nil, err
		}
		items = append(items, page.Items...)
		if page.Next == "" || limit > 0 && len(items) >= limit {
			return items, nil
		}
		query.Set("cursor", page.Next)
	}
}
