package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

var (
	web = &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}

	listenersSeries = regexp.MustCompile(`(?m)^rollcall_config_listeners (\S+)$`)
	readsSeries     = regexp.MustCompile(`(?m)^rollcall_\w+_total\{.*(?:"ConfigQueryRequest"|"GET",route="[^"]*/v1/cs/configs").* (\S+)$`)
)

// nodes is a cluster as an operator with curl sees it.
type nodes struct {
	*cluster.Cluster
	token string // empty without accounts
}

// startCluster starts three nodes.
func (s *suite) startCluster(name string, flags ...string) (nodes, error) {
	dir := filepath.Join(s.dir, name)
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nodes{}, err
	}
	c, err := cluster.New(s.binary, dir)
	if err != nil {
		return nodes{}, err
	}
	// No call is repeated here, so a busy machine must not cause an election.
	c.Flags = append(flags, "--election-timeout", "3s")
	s.clusters = append(s.clusters, nodes{Cluster: c})
	return nodes{Cluster: c}, c.StartAll()
}

// restart stops a node with a signal, and starts it again after meanwhile.
func (c nodes) restart(n *cluster.Node, sig syscall.Signal, meanwhile func() error) error {
	return inTurn(func() error { return c.Stop(n, sig) }, meanwhile, func() error { return c.Start(n) }, func() error { return c.Ready(n) })
}

// send makes a request about a configuration.
func (c nodes) send(n *cluster.Node, method, dataID, content string) (status int, body string, err error) {
	query := url.Values{"dataId": {dataID}, "group": {agent.ConfigGroup}, "content": {content}}
	return c.fetch(method, "http://"+n.HTTP+"/nacos/v1/cs/configs?"+query.Encode())
}

func (c nodes) fetch(method, address string) (status int, body string, err error) {
	var headers []string
	if c.token != "" {
		headers = []string{"Authorization", "Bearer " + c.token}
	}
	r, err := harness.Send(context.Background(), web, method, address, "", headers...)
	return r.Status, r.Body, err
}

func (c nodes) publish(n *cluster.Node, dataID, content string) error {
	status, body, err := c.send(n, http.MethodPost, dataID, content)
	if err == nil && body != "true" {
		err = fmt.Errorf("publish %s at %s: %d %s", dataID, n.ID, status, body)
	}
	return err
}

// awaitService waits until every node calls a key absent. A new cluster is ready just before it has its feature level.
func (c nodes) awaitService() error {
	return cluster.Poll(patience, "no configuration service", func() bool {
		return !slices.ContainsFunc(c.Nodes, func(n *cluster.Node) bool {
			status, _, _ := c.send(n, http.MethodGet, "none", "")
			return status != http.StatusNotFound
		})
	})
}

// sum adds up the series that a pattern matches, on all nodes.
func (c nodes) sum(series *regexp.Regexp) (sum int, err error) {
	for _, n := range c.Nodes {
		_, metrics, err := c.fetch(http.MethodGet, "http://"+n.HTTP+"/metrics")
		if err != nil {
			return 0, err
		}
		for _, match := range series.FindAllStringSubmatch(metrics, -1) {
			value, err := strconv.Atoi(match[1])
			if err != nil {
				return 0, err
			}
			sum += value
		}
	}
	return sum, nil
}

// awaitListeners waits until the nodes hold that many listeners. SDKs register them in the background.
func (c nodes) awaitListeners(want int) error {
	return cluster.Poll(patience, fmt.Sprintf("the nodes do not hold %d listeners", want), func() bool {
		n, _ := c.sum(listenersSeries)
		return n >= want
	})
}
