//go:build linux

package robustness

import (
	"context"
	"crypto/md5"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/linear"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
)

const configsPath = "/nacos/v1/cs/configs"

func configForm() url.Values { return url.Values{"dataId": {"shared"}, "group": {"judged"}} }

// readConfig is the number that the shared configuration holds, 0 if it is absent.
func readConfig(ctx context.Context, n *nodes.Node, linearizable bool) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	form := configForm()
	if linearizable {
		form.Set("consistency", "linearizable")
	}
	a, err := n.Send(ctx, http.MethodGet, configsPath, form)
	switch {
	case err == nil && a.Status == http.StatusOK:
		return strconv.Atoi(a.Body)
	case err == nil && a.Status == http.StatusNotFound && strings.HasPrefix(a.Body, "config data not exist"):
		return 0, nil
	}
	return 0, fmt.Errorf("configuration on %s: %s", n.ID, describe(a, err))
}

// swapConfig reads the shared configuration and replaces what it read, as a Dubbo provider does.
func (c *client) swapConfig(ctx context.Context, n *nodes.Node) {
	read := judge.Request{Node: n.ID, Key: judge.ConfigKey, Kind: linear.Read, Call: c.now(), Outcome: judge.OK}
	var err error
	if read.Value, err = readConfig(ctx, n, true); err != nil {
		return
	}
	read.Return = c.now()

	q := judge.Request{Node: n.ID, Key: judge.ConfigKey, Kind: linear.Swap, Value: int(c.values.Add(1)), Expect: read.Value}
	form := configForm()
	form.Set("content", strconv.Itoa(q.Value))
	form.Set("casMd5", fmt.Sprintf("%x", md5.Sum([]byte(strconv.Itoa(q.Expect)))))
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	q.Call = c.now()
	a, err := n.Send(ctx, http.MethodPost, configsPath, form)
	q.Return, q.Outcome = c.now(), outcome(a, err)
	switch {
	case err == nil && strings.Contains(a.Body, "Cas publish fail"):
		q.Kind, q.Outcome = linear.LostSwap, judge.OK
	case q.Outcome != judge.OK:
		q.Response = describe(a, err)
		if err == nil && a.Status != http.StatusServiceUnavailable {
			c.problem("swap on %s: unexpected response %s", n.ID, q.Response)
		}
	}
	c.update(func(r *judge.Record) { r.Requests = append(r.Requests, read, q) })
}
