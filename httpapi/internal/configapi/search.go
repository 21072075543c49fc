package configapi

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
)

const (
	// maxFilter bounds a search parameter in bytes, since each is compared with every configuration.
	maxFilter = 1024
	// maxListed bounds the list of a whole namespace, which has no pages.
	maxListed = 100_000
)

// filters are the names of a search's parameters. A route lacks those that are empty.
type filters struct{ namespace, group, tags, types, content string }

var (
	filtersV1 = filters{"tenant", "group", "config_tags", "types", ""}
	filtersV2 = filters{"tenant", "group", "config_tags", "types", "config_detail"}
	filtersV3 = filters{"namespaceId", "groupName", "configTags", "type", "configDetail"}
)

// query selects what the request asks for.
func (c call) query(f filters, wildcards bool) (q config.Query, err error) {
	if q.Namespace, err = c.namespace(f.namespace); err != nil {
		return q, err
	}
	filter := func(name string) string {
		if name == "" {
			return ""
		}
		if len(c.param(name)) > maxFilter {
			err = request.Illegal(fmt.Sprintf("too long %s, over %d bytes", name, maxFilter))
		}
		return c.param(name)
	}
	list := func(name string) []string {
		return strings.FieldsFunc(filter(name), func(r rune) bool { return r == ',' })
	}
	q.Group, q.DataID, q.AppName, q.Content = filter(f.group), filter("dataId"), filter("appName"), filter(f.content)
	q.Tags, q.Types, q.Wildcards = list(f.tags), list(f.types), wildcards
	if !wildcards { // an empty name selects any
		err = cmp.Or(config.NewKey(q.Namespace, cmp.Or(q.Group, "any"), cmp.Or(q.DataID, "any")).Validate(), err)
	}
	return q, err
}

// found is the page of configurations that a search asks for.
func found[R any](c call, f filters, row func(*config.Config, *config.Query) R) (page[R], error) {
	q, badQuery := c.query(f, cmp.Or(c.param("search"), "blur") == "blur")
	p, badPage := c.paging()
	if err := cmp.Or(badQuery, badPage); err != nil {
		return page[R]{}, err
	}
	s, err := c.state()
	if err != nil {
		return page[R]{}, err
	}
	rows, err := pageOf(p, s.Search(q), func(stored *config.Config) R { return row(stored, &q) })
	if rows.Total == 0 {
		return rows, s.unconfirmed
	}
	return rows, err
}

// search is that of v1 and v2, whose pages have contents and no envelope.
func search(f filters) handler {
	return func(c call) error {
		if err := c.require("dataId", "group", "pageNo", "pageSize"); err != nil {
			return err
		}
		bytes := 0
		rows, err := found(c, f, func(stored *config.Config, q *config.Query) item {
			v := stored.Formal
			row := itemOf(stored.Key, v)
			row.Content, bytes = &v.Content, bytes+len(v.Content)
			if q.Wildcards && len(q.Tags) == 0 { // only this query of Nacos reads the column
				row.EncryptedDataKey = &v.EncryptedDataKey
			}
			return row
		})
		if err != nil {
			return err
		}
		if bytes > maxPageBytes {
			return errLongPage
		}
		return request.Answer(c.exchange, rows)
	}
}

func searchV3(c call) error {
	rows, err := found(c, filtersV3, func(stored *config.Config, _ *config.Query) basic { return basicOf(stored.Key, stored.Formal) })
	if err != nil {
		return err
	}
	return c.respond(rows)
}

// listNamespace lists every configuration of a namespace, without contents.
func listNamespace(c call) error {
	param := c.names().namespace
	if _, found := c.Get(param); !found {
		return envelope.Unbound(param)
	}
	namespace, err := c.namespace(param)
	if err != nil {
		return err
	}
	s, err := c.state()
	if err != nil {
		return err
	}
	all := slices.Collect(s.Search(config.Query{Namespace: namespace}))
	switch {
	case len(all) == 0 && s.unconfirmed != nil:
		return s.unconfirmed
	case len(all) > maxListed:
		return request.Illegal(fmt.Sprintf("the namespace has more than %d configurations: search it in pages", maxListed))
	}
	return c.Building(len(all)*rowBytes, func() error { return c.respond(envelope.Map(all, c.listed)) })
}

func (c call) listed(stored *config.Config) any {
	if c.V3 {
		return basicOf(stored.Key, stored.Formal)
	}
	return struct {
		item
		LastModified int64 `json:"lastModified"`
	}{itemOf(stored.Key, stored.Formal), stored.Formal.Time}
}

// Count is the number of configurations in a namespace that the caller may read, 0 if this node cannot tell.
func (a *API) Count(r *request.Context, namespace string) (n int) {
	view, err := a.Callers.Bind(r).Local(r.Context())
	if err != nil {
		return 0
	}
	for range view.Search(config.Query{Namespace: config.NewKey(namespace, "", "").Namespace}) {
		n++
	}
	return n
}

// health says whether the service is on.
func health(c call) error {
	if _, err := c.configs().Local(c.Context()); err != nil {
		return c.Text(http.StatusServiceUnavailable, "DOWN:"+err.Error())
	}
	return c.Text(http.StatusOK, "UP")
}
