package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

// Nacos is before the path of most requests.
const Nacos = "/nacos/v1/ns"

// clientTimeout is far above the server's own deadline of a write, so that its answer is
// seen, also by a machine that hashes passwords under the race detector beside other work.
const clientTimeout = time.Minute

// Answer is what a node said.
type Answer struct {
	Status int
	Body   string
	Header http.Header
}

// Host is an instance as a list shows it.
type Host struct {
	IP       string
	Port     int
	Healthy  bool
	Metadata map[string]string
}

// Client is what a test sends its own requests with; 0 is no timeout, for streams.
func (c *Cluster) Client(timeout time.Duration) *http.Client {
	return &http.Client{Timeout: timeout, Transport: c.transport}
}

// Call sends any request to the node: a method, what follows the host, the body of a form,
// and headers `Name: value`. Safe for concurrent use. The error is that of the connection.
func (m *Member) Call(method, target, form string, headers ...string) (Answer, error) {
	req, err := http.NewRequest(method, m.HTTP+target, strings.NewReader(form))
	if err != nil {
		return Answer{}, err
	}
	if form != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		req.Header.Set(name, value)
	}
	resp, err := m.c.Client(clientTimeout).Do(req)
	if err != nil {
		return Answer{}, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return Answer{resp.StatusCode, string(body), resp.Header}, err
}

// Do sends a Nacos request to the node, params `k=v&k=v`, in the query. It is Call
// otherwise.
func (m *Member) Do(method, path, params string) (Answer, error) {
	return m.Call(method, Nacos+path+"?"+params, "")
}

// Must sends a request, under Retry, and returns the body. It fails the test unless the status
// is 200. The path is below /nacos/v1/ns unless it names its own from /nacos on.
func (m *Member) Must(t testing.TB, method, path, params string) string {
	t.Helper()
	if !strings.HasPrefix(path, "/nacos") {
		path = Nacos + path
	}
	a, err := m.callRetrying(method, path+"?"+params)
	if err != nil || a.Status != http.StatusOK {
		t.Fatalf("%s %s?%s on %s: %d %s %v", method, path, params, m.ID, a.Status, a.Body, err)
	}
	return a.Body
}

// Register registers an ephemeral instance; more is added to the parameters.
func (m *Member) Register(service, ip string, port int, more ...string) (Answer, error) {
	return m.Do(http.MethodPost, "/instance", params(service, ip, port, more))
}

// Deregister removes one.
func (m *Member) Deregister(service, ip string, port int) (Answer, error) {
	return m.Do(http.MethodDelete, "/instance", params(service, ip, port, nil))
}

func params(service, ip string, port int, more []string) string {
	return strings.Join(append([]string{fmt.Sprintf("serviceName=%s&ip=%s&port=%d", service, ip, port)}, more...), "&")
}

// List are the hosts of a service as this node shows them.
func (m *Member) List(service string) ([]Host, error) {
	a, err := m.Do(http.MethodGet, "/instance/list", "serviceName="+url.QueryEscape(service))
	if err != nil {
		return nil, err
	}
	if a.Status != http.StatusOK {
		return nil, fmt.Errorf("list of %s on %s: %d %s", service, m.ID, a.Status, a.Body)
	}
	var list struct{ Hosts []Host }
	if err := json.Unmarshal([]byte(a.Body), &list); err != nil {
		return nil, fmt.Errorf("list of %s on %s: %w", service, m.ID, err)
	}
	return list.Hosts, nil
}

// registerRetrying is Register under Retry.
func (m *Member) registerRetrying(service, ip string, port int, more []string) (Answer, error) {
	return m.callRetrying(http.MethodPost, Nacos+"/instance?"+params(service, ip, port, more))
}

// MustRegister registers, under Retry, and fails the test unless the response is ok.
func (m *Member) MustRegister(service, ip string, port int, more ...string) {
	m.c.t.Helper()
	a, err := m.registerRetrying(service, ip, port, more)
	if err != nil || a.Status != http.StatusOK || a.Body != "ok" {
		m.c.t.Fatalf("register %s %s:%d on %s: %v %+v", service, ip, port, m.ID, err, a)
	}
}

// Healthy is the number of healthy hosts of a service, -1 when the node does not say.
func (m *Member) Healthy(service string) int {
	hosts, err := m.List(service)
	if err != nil {
		return -1
	}
	n := 0
	for _, h := range hosts {
		if h.Healthy {
			n++
		}
	}
	return n
}

// Detail is what the node says of one instance, or why it says nothing.
func (m *Member) Detail(service, ip string, port int) string {
	a, err := m.Do(http.MethodGet, "/instance", params(service, ip, port, nil))
	if err != nil {
		return err.Error()
	}
	return a.Body
}

// Metrics is the text of the node's metrics.
func (m *Member) Metrics(t testing.TB) string {
	t.Helper()
	a, err := m.Call(http.MethodGet, "/metrics", "")
	if err != nil || a.Status != http.StatusOK {
		t.Fatalf("metrics of %s: %d %v", m.ID, a.Status, err)
	}
	return a.Body
}
