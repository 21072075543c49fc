package watch

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// slowClient is a client that reads nothing until it is let go.
type slowClient struct {
	*httptest.ResponseRecorder
	begun, letGo chan struct{}
}

func newSlowClient() *slowClient {
	return &slowClient{httptest.NewRecorder(), make(chan struct{}, 1), make(chan struct{})}
}

func (s *slowClient) Write(b []byte) (int, error) {
	s.begun <- struct{}{}
	<-s.letGo
	return s.ResponseRecorder.Write(b)
}

// batchOf is one event whose metadata has so many bytes.
func batchOf(index uint64, bytes int) notify.WatchBatch {
	in := &registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 80}}}
	in.Metadata = registry.NewMetadata([]registry.Pair{{Key: "k", Value: strings.Repeat("x", bytes)}})
	return notify.WatchBatch{Index: index, Events: []notify.ServiceEvent{{Service: registry.NewServiceKey("", "", "a"), Index: index,
		Changes: []notify.InstanceEvent{{Reason: notify.ReasonRegistered, After: in}}}}}
}

// longBatch is one event of more than a stream sends at a time.
func longBatch() notify.WatchBatch { return batchOf(5, 3*streamChunk) }

// Thousands of clients that read nothing must neither hold up those who do nor fill the
// memory: each held all that it was to be told.
func TestEventStream_ClientsThatDoNotRead(t *testing.T) {
	t.Parallel()
	turns := make(chan struct{}, 1)
	stream := func(w http.ResponseWriter) *eventStream {
		return &eventStream{w: w, rc: http.NewResponseController(w), turns: turns}
	}
	client := newSlowClient()
	blocked, done := stream(client), make(chan error, 1)
	go func() { done <- blocked.batch(longBatch(), unlimited) }()
	<-client.begun

	reader := httptest.NewRecorder()
	if err := stream(reader).batch(batchOf(12, 1), unlimited); err != nil || !strings.Contains(reader.Body.String(), "id: 12\n") {
		t.Errorf("a client that reads: %v %s", err, reader.Body)
	}
	errFull := errors.New("no memory")
	refuse := func(bytes int) error {
		if bytes < 3*streamChunk {
			t.Errorf("a long event reserves only %d bytes", bytes)
		}
		return errFull
	}
	if err := stream(httptest.NewRecorder()).batch(longBatch(), refuse); !errors.Is(err, errFull) {
		t.Errorf("one more long event: %v", err)
	}
	close(client.letGo)
	if err := <-done; err != nil || client.Body.Len() < 3*streamChunk {
		t.Errorf("the client that reads at last: %v, %d bytes", err, client.Body.Len())
	}
	if len(turns) != 0 || blocked.b != nil {
		t.Errorf("%d turns taken, %d bytes kept", len(turns), cap(blocked.b))
	}
	if err := stream(httptest.NewRecorder()).batch(longBatch(), unlimited); err != nil {
		t.Errorf("afterwards: %v", err)
	}
}

func unlimited(int) error { return nil }
