package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

const instancePort = 8080

// operator edits instances as a script with curl does, behind a load balancer that knows which nodes work.
type operator struct {
	nodes []*cluster.Node
	log   *faultLog
	web   http.Client
	turn  atomic.Int64
}

func (o *operator) put(ctx context.Context, in plan.Instance, c judge.Change) error {
	query := url.Values{"serviceName": {in.Service}, "ip": {in.IP}, "port": {strconv.Itoa(instancePort)}}
	if c.Weight != 0 {
		query.Set("weight", fmt.Sprint(c.Weight))
	}
	if c.Enabled != nil {
		query.Set("enabled", strconv.FormatBool(*c.Enabled))
	}
	if c.Metadata != nil {
		text, _ := json.Marshal(c.Metadata) // a map of strings
		query.Set("metadata", string(text))
	}
	if node := o.nextNode(); node != nil {
		return o.send(ctx, "http://"+node.HTTP+"/nacos/v1/ns/instance?"+query.Encode())
	}
	return errors.New("no node works")
}

// nextNode takes the working nodes in turn. It is nil if none works.
func (o *operator) nextNode() *cluster.Node {
	for range o.nodes {
		if node := int(o.turn.Add(1)) % len(o.nodes); o.log.working(node) {
			return o.nodes[node]
		}
	}
	return nil
}

func (o *operator) send(ctx context.Context, address string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, address, nil)
	if err != nil {
		return err
	}
	req.Close = true
	req.Header.Set("User-Agent", "curl/8.5.0")
	resp, err := o.web.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && (resp.StatusCode != http.StatusOK || string(body) != "ok") {
		err = fmt.Errorf("PUT at %s: %d %s", req.Host, resp.StatusCode, body)
	}
	return err
}
