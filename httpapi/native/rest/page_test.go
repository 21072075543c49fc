package rest

import (
	"encoding/base64"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type group struct {
	name  string
	items []string
}

// groupsPage also counts the keys of items that it makes.
func groupsPage(t *testing.T, p Paging, groups []group) (page apiv1.Page[string], keys int) {
	prefix := func(b []byte, g group) []byte { return ByName(b, g.name) }
	rest := func(b []byte, item string) []byte {
		keys++
		return ByName(b, item)
	}
	page, err := PaginateGroups(p, groups, prefix, func(g group) []string { return g.items }, rest, func(g group, item string) string { return g.name + "/" + item })
	if err != nil {
		t.Fatal(err)
	}
	return page, keys
}

func cursorAt(parts ...string) string {
	return base64.RawURLEncoding.EncodeToString(AppendKey(nil, parts...))
}

func TestPaginateGroups_GivesThePagesOfPaginate(t *testing.T) {
	groups := []group{{"a", []string{"1", "2", "3"}}, {"ab", nil}, {"abc", []string{"1"}}, {"c", []string{"1", "2"}}, {"d", nil}}
	var flat [][2]string
	cursors := []string{"", cursorAt("a"), cursorAt("a", "9"), cursorAt("ab", "1"), cursorAt("b", "1"), cursorAt("z", "1")}
	for _, g := range groups {
		for _, item := range g.items {
			flat = append(flat, [2]string{g.name, item})
			cursors = append(cursors, cursorAt(g.name, item))
		}
	}
	key := func(b []byte, item [2]string) []byte { return AppendKey(b, item[:]...) }
	for _, cursor := range cursors {
		for limit := 1; limit <= len(flat)+1; limit++ {
			p := Paging{Limit: limit, Cursor: cursor}
			want, _ := Paginate(p, slices.Values(flat), key, func(item [2]string) string { return item[0] + "/" + item[1] })
			if got, _ := groupsPage(t, p, groups); !reflect.DeepEqual(got, want) {
				t.Errorf("%+v: %+v, want %+v", p, got, want)
			}
		}
	}
}

func TestPaginateGroups_SeeksToTheCursor(t *testing.T) {
	groups := make([]group, 1000)
	for i := range groups {
		groups[i] = group{fmt.Sprintf("%03d", i), []string{"1", "2"}}
	}
	page, keys := groupsPage(t, Paging{Limit: 3, Cursor: cursorAt("900", "1")}, groups)
	if want := []string{"900/2", "901/1", "901/2"}; !slices.Equal(page.Items, want) || page.Total != 2000 || keys != 4 {
		t.Errorf("%+v after %d keys, want %v of 2000 after 4", page, keys, want)
	}
}
