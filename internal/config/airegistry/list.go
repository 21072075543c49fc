package airegistry

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Search selects a page of a list.
type Search struct {
	// Name is empty for all.
	Name string
	// Mode is "accurate" or "blur", which takes Name for a part of the name. It may be empty for the first.
	Mode string
	// Page counts from 1.
	Page, Size int
}

// Servers is a page of the MCP servers that the caller may read, in the order of their names.
func (a Access) Servers(ctx context.Context, q Search) (Object, error) {
	return a.list(ctx, servers, q, func(x *index, item *Object) {
		item.setText("id", x.id)
		item.setText("version", x.latest)
		item.set("versionDetail", x.detail(x.latest).String())
		item.fill("true", "enabled")
		item.fill("null", serverFields...)
	})
}

// Agents is Servers for agents.
func (a Access) Agents(ctx context.Context, q Search) (Object, error) {
	return a.list(ctx, agents, q, func(_ *index, item *Object) { item.fill("{}", "capabilities") })
}

func (a Access) list(ctx context.Context, k *kind, q Search, complete func(*index, *Object)) (Object, error) {
	blur := strings.EqualFold(q.Mode, "blur")
	switch {
	case !blur && q.Mode != "" && !strings.EqualFold(q.Mode, "accurate"):
		return nil, invalid("search must be accurate or blur")
	case q.Page < 1 || q.Size < 1:
		return nil, invalid("pageNo and pageSize must be positive")
	}
	if err := a.permitSome(false); err != nil {
		return nil, err
	}
	return read(ctx, a, func(s snapshot) (Object, error) {
		found, err := s.search(k, func(name string) bool {
			return q.Name == "" || name == q.Name || blur && strings.Contains(name, q.Name)
		})
		if err != nil {
			return nil, err
		}
		return s.page(k, found, q, complete)
	})
}

// hit is what a list keeps of an index until it knows its page.
type hit struct {
	id, name string
	// bytes is the memory of its item on a page.
	bytes int
}

// search finds the names that match and that the caller may read, in their order.
func (s snapshot) search(k *kind, matches func(name string) bool) (found []hit, _ error) {
	err := s.eachIndex(k, func(x *index) {
		if matches(x.name) && s.permit(x.name, false) == nil {
			name := x.name
			if len(name) > config.MaxDataID { // only an import has such a name, and its start is enough for the order
				name = strings.Clone(name[:config.MaxDataID])
			}
			found = append(found, hit{x.id, name, perObject + memberBytes*len(x.fields) + 2*(x.fields.Size()+len(x.listed))})
		}
	})
	slices.SortStableFunc(found, func(a, b hit) int { return cmp.Compare(a.name, b.name) })
	return found, err
}

func (s snapshot) page(k *kind, found []hit, q Search, complete func(*index, *Object)) (Object, error) {
	from, to := registry.Page(len(found), q.Page, q.Size)
	size := 0
	for _, h := range found[from:to] {
		size += h.bytes
	}
	if err := s.who.Reserve(size); err != nil {
		return nil, err
	}
	items := make([]Object, 0, to-from)
	for _, h := range found[from:to] {
		x, err := s.index(k, h.id)
		if err != nil {
			return nil, err
		}
		item := slices.Clone(x.fields)
		item.set("versionDetails", x.listed)
		complete(x, &item)
		items = append(items, item)
	}
	return Object{
		{"totalCount", strconv.Itoa(len(found))}, {"pageNumber", strconv.Itoa(q.Page)},
		{"pagesAvailable", strconv.Itoa((len(found) + q.Size - 1) / q.Size)}, {"pageItems", array(items)},
	}, nil
}
