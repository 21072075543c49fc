package subscription

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
)

// listingNode responds with an empty list of one stamp.
type listingNode struct {
	stamp  int
	leader string
}

func (n *listingNode) RoundTrip(*http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("X-Rollcall-Node", "n2")
	w.Header().Set("X-Rollcall-Leader", n.leader)
	w.Header().Set("X-Rollcall-Index", fmt.Sprint(n.stamp))
	fmt.Fprintf(w, `{"name":"DEFAULT_GROUP@@s","lastRefTime":%d,"hosts":[]}`, n.stamp)
	return w.Result(), nil
}

// Three polls in a row can meet the one node that is cut off, and its list brought drained instances back.
func TestVersion_ANodeWithoutALeaderNeverTakesAListBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, node := held(), &listingNode{}
		api, err := nacosapi.New(t.Context(), nacosapi.Options{
			Servers: []string{"127.0.0.1"}, Transport: node, Timeout: time.Second, AttemptTimeout: time.Second, Count: func(_, _ string) {},
		})
		if err != nil {
			t.Fatal(err)
		}
		s.set.opts.Servers, s.set.opts.Updated = api, func(string) {}
		for i, poll := range []struct {
			stamp  int
			leader string
			taken  bool
		}{{9, "", true}, {5, "", false}, {5, "", false}, {5, "n1", false}, {5, "", false}, {5, "n1", true}} {
			*node = listingNode{poll.stamp, poll.leader}
			err := s.Refresh(t.Context())
			if err != nil || (s.outcome != "older") != poll.taken {
				t.Errorf("poll %d: %s, %v", i, s.outcome, err)
			}
			time.Sleep(insist)
		}
	})
}
