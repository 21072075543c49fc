package loadgen

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// canned responds to every request without a socket.
type canned func() (status int, body string)

func (c canned) RoundTrip(*http.Request) (*http.Response, error) {
	status, body := c()
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(body))}, nil
}

// cannedFleet has one service, t-0.
func cannedFleet(c canned) *fleet {
	f := newFleet(Options{Addrs: []string{"127.0.0.1:1"}, Prefix: "t", Instances: instancesPerService, Apps: instancesPerService})
	f.client.Transport = c
	return f
}

func TestMissing_TellsAnErrorFromAnEmptyList(t *testing.T) {
	for _, c := range []struct {
		status  int
		body    string
		missing int
		fails   bool
	}{
		{200, `{"hosts":[{"healthy":true}]}`, 9, false},
		{404, "service not found: DEFAULT_GROUP@@t-0", 10, false},
		{500, "caused: Service t-0 does not exist;", 10, false},
		{404, `{"status":404,"error":"Not Found"}`, 0, true},
		{403, `{"message":"token expired"}`, 0, true},
		{503, `{"message":"no leader for t-0"}`, 0, true},
	} {
		missing, err := cannedFleet(func() (int, string) { return c.status, c.body }).missing(t.Context(), 0)
		if missing != c.missing || (err != nil) != c.fails {
			t.Errorf("%+v: %d, %v", c, missing, err)
		}
	}
}
