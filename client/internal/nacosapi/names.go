package nacosapi

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
)

// namesPage is how many names one request asks for.
const namesPage = 500

// ServiceNames are the names of a group's services in the order of the server, all pages within
// Options.Timeout. selector is a label expression, or empty for all services.
func (a *API) ServiceNames(ctx context.Context, group, selector string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, a.opts.Timeout)
	defer cancel()
	query := url.Values{"namespaceId": {a.opts.Namespace}, "groupName": {group}}
	if selector != "" {
		query.Set("selector", metadataText(map[string]string{"type": "label", "expression": selector}))
	}
	return AllPages(func(page, size int) ([]string, int, error) {
		query.Set("pageNo", strconv.Itoa(page))
		query.Set("pageSize", strconv.Itoa(size))
		r, err := a.do(ctx, call{op: "names", method: http.MethodGet, path: "/v1/ns/service/list", query: query})
		if err != nil {
			return nil, 0, err
		}
		var answer struct {
			Count int
			Doms  []string
		}
		if err := json.Unmarshal(r.body, &answer); err != nil {
			return nil, 0, unreadable("names", r, err)
		}
		return answer.Doms, answer.Count, nil
	})
}

// AllPages joins the pages that fetch returns, from page 1 on.
func AllPages(fetch func(page, size int) (names []string, total int, err error)) ([]string, error) {
	var all []string
	for page := 1; ; page++ {
		names, total, err := fetch(page, namesPage)
		if err != nil {
			return nil, err
		}
		if all = append(all, names...); len(names) < namesPage || len(all) >= total {
			return all, nil
		}
	}
}

// ServerStatus is what one server says of itself, "UP" when it serves. Each is asked once.
func (a *API) ServerStatus(ctx context.Context) (string, error) { return a.status(ctx, false) }

// Serving tells, without a login, whether a server is up on HTTP. One that hides its status counts as up.
func (a *API) Serving(ctx context.Context) bool {
	status, err := a.status(ctx, true)
	return status == "UP" || Denied(err) || Refused(err)
}

func (a *API) status(ctx context.Context, open bool) (string, error) {
	r, err := a.do(ctx, call{
		op: "status", method: http.MethodGet, path: "/v1/ns/operator/metrics", once: true, open: open,
	})
	if err != nil {
		return "", err
	}
	var answer struct{ Status string }
	if err := json.Unmarshal(r.body, &answer); err != nil {
		return "", unreadable("status", r, err)
	}
	return answer.Status, nil
}
