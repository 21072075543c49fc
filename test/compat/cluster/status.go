package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// Status is a part of what a node says of itself.
type Status struct {
	ClusterID     string
	FreeDiskBytes uint64
	FeatureLevel  int
}

// Status asks the node, which responds in any condition.
func (n *Node) Status() (s Status, err error) {
	code, body := n.get("/api/v1/status")
	if code != http.StatusOK {
		return s, fmt.Errorf("status of %s: %d %s", n.ID, code, body)
	}
	return s, json.Unmarshal([]byte(body), &s)
}

// Readiness asks /readyz once. The text says why the node is not ready, or why it did not respond.
func (n *Node) Readiness() (ready bool, text string) {
	code, body := n.get("/readyz")
	return code == http.StatusOK, body
}

// Serves reports whether the node gives a client a list now.
func (n *Node) Serves() bool {
	code, _ := n.get("/nacos/v1/ns/instance/list?serviceName=any")
	return code == http.StatusOK
}

// get returns 0 and the error if there is no response.
func (n *Node) get(path string) (code int, body string) {
	resp, err := client.Get("http://" + n.HTTP + path)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(text)
}
