package api

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
)

// ownPaths begin the paths that a node serves itself: Nacos' routes, the console and the API.
var ownPaths = []string{"/nacos/", "/ui/", "/api/v1/"}

// Roots lists the URLs under which a node may serve its API, given a base URL: the base itself,
// whose path is a proxy's prefix, and then what is left without each of the node's own paths.
func Roots(base string) []string {
	roots := []string{base}
	host := strings.Index(base, "://") + len("://")
	for i := len(base) - 1; i > host; i-- {
		if slices.ContainsFunc(ownPaths, func(own string) bool { return strings.HasPrefix(base[i:]+"/", own) }) {
			roots = append(roots, base[:i])
		}
	}
	return roots
}

// root picks among Roots. It asks only if there is a choice, since a proxy's prefix may be /nacos too.
func (c *Client) root(ctx context.Context, base string) (string, error) {
	if known, ok := c.roots.Load(base); ok {
		return known.(string), nil
	}
	roots := Roots(base)
	for ; len(roots) > 1; roots = roots[1:] {
		if found, err := c.servesAPI(ctx, roots[0]); err != nil {
			return "", err
		} else if found {
			break
		}
	}
	c.roots.Store(base, roots[0])
	return roots[0], nil
}

func (c *Client) servesAPI(ctx context.Context, root string) (bool, error) {
	req, err := c.build(ctx, root, Request{Path: Path("whoami"), Local: true})
	if err != nil {
		return false, err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return false, err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		var identity struct{ Auth *bool }
		return json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&identity) == nil && identity.Auth != nil, nil
	}
	err = readError(resp)
	refusal, answered := errors.AsType[*Error](err)
	if !answered {
		return false, err
	}
	if refusal.Code == "" && refusal.temporary() {
		return false, refusal // a proxy without its node tells nothing
	}
	return refusal.Code != "" && refusal.Status != http.StatusNotFound, nil
}
