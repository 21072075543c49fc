package harness

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
)

// Response is a whole response.
type Response struct {
	Status int
	Body   string
	Header http.Header
}

// Send makes a request. The headers are pairs of a name and a value. The error is that of the connection.
func Send(ctx context.Context, client *http.Client, method, target, body string, headers ...string) (Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, target, strings.NewReader(body))
	if err != nil {
		return Response{}, err
	}
	for pair := range slices.Chunk(headers, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	resp, err := client.Do(req)
	if err != nil {
		return Response{}, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return Response{resp.StatusCode, string(text), resp.Header}, err
}

// Fetch is Send for a request that must succeed: any status but 200 is an error too.
func Fetch(ctx context.Context, client *http.Client, method, target, body string, headers ...string) ([]byte, error) {
	r, err := Send(ctx, client, method, target, body, headers...)
	if err == nil && r.Status != http.StatusOK {
		err = fmt.Errorf("%s %s: %d %s", method, target, r.Status, strings.TrimSpace(r.Body))
	}
	return []byte(r.Body), err
}

// Readiness asks the node at host:port once. The text says why it is not ready, or why it did not respond.
func Readiness(ctx context.Context, client *http.Client, address string) (ready bool, text string) {
	r, err := Send(ctx, client, http.MethodGet, "http://"+address+"/readyz", "")
	if err != nil {
		return false, err.Error()
	}
	return r.Status == http.StatusOK, r.Body
}

// NamedLeader is the id of the leader that the node at host:port names; empty for none, or without a response.
func NamedLeader(ctx context.Context, client *http.Client, address string) string {
	r, _ := Send(ctx, client, http.MethodGet, "http://"+address+"/nacos/v1/ns/instance/list?serviceName=none", "")
	return r.Header.Get("X-Rollcall-Leader")
}
