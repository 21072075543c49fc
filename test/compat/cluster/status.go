package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
)

// Status is a part of what a node says of itself.
type Status struct {
	ClusterID     string
	FreeDiskBytes uint64
	FeatureLevel  int
	Term          uint64
}

// Status asks the node, which responds in any condition.
func (n *Node) Status() (s Status, err error) {
	body, err := n.get("/api/v1/status")
	if err != nil {
		return s, fmt.Errorf("status of %s: %w", n.ID, err)
	}
	return s, json.Unmarshal(body, &s)
}

// Readiness asks /readyz once. The text says why the node is not ready, or why it did not respond.
func (n *Node) Readiness() (ready bool, text string) {
	return harness.Readiness(context.Background(), client, n.HTTP)
}

// CatchUp returns once the node has applied all that the cluster has acknowledged. It fails without a leader.
func (n *Node) CatchUp() error {
	_, err := n.get("/nacos/v1/ns/instance/list?serviceName=any&consistency=linearizable")
	return err
}

// Serves reports whether the node gives a client a list now.
func (n *Node) Serves() bool {
	_, err := n.get("/nacos/v1/ns/instance/list?serviceName=any")
	return err == nil
}

func (n *Node) get(path string) ([]byte, error) {
	var headers []string
	if token := n.cluster.Token; token != "" {
		headers = []string{"Authorization", "Bearer " + token}
	}
	if web := n.cluster.HTTPS; web != nil {
		return harness.Fetch(context.Background(), web, http.MethodGet, "https://"+n.HTTP+path, "", headers...)
	}
	return harness.Fetch(context.Background(), client, http.MethodGet, "http://"+n.HTTP+path, "", headers...)
}
