package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
)

// Get decodes the response of a route of /api/v1. Any status but 200 is an error.
func (n *Node) Get(ctx context.Context, route string, into any) error {
	a, err := n.Native(ctx, http.MethodGet, route, "")
	if err != nil {
		return err
	}
	if a.Status != http.StatusOK {
		return fmt.Errorf("GET %s on %s: %d %s", route, n.ID, a.Status, a.Body)
	}
	return json.Unmarshal([]byte(a.Body), into)
}

// Stream opens a route of /api/v1 whose response has no end or is large. The caller closes it.
func (n *Node) Stream(ctx context.Context, route string) (io.ReadCloser, error) {
	return n.stream(ctx, route, nil)
}

func (n *Node) stream(ctx context.Context, route string, headers []string) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.HTTP+"/api/v1"+route, nil)
	if err != nil {
		return nil, err
	}
	for pair := range slices.Chunk(headers, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	resp, err := n.c.client.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		text, _ := io.ReadAll(resp.Body) // the status is the error
		return nil, fmt.Errorf("GET %s on %s: %d %s", route, n.ID, resp.StatusCode, text)
	}
	return resp.Body, nil
}

// Backup downloads a backup through the node.
func (n *Node) Backup(ctx context.Context) (string, error) {
	body, err := n.stream(ctx, "/backup", n.c.login)
	if err != nil {
		return "", err
	}
	defer body.Close()
	file, err := io.ReadAll(body)
	return string(file), err
}

// Restore replaces the whole state with a backup, through the node. The error is that of the connection.
func (n *Node) Restore(ctx context.Context, file string) (Answer, error) {
	target := "http://" + n.HTTP + "/api/v1/backup/restore?exact=true"
	return send(ctx, n.c.client, http.MethodPost, target, "application/octet-stream", file, n.c.login...)
}
