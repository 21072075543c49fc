package light

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

func TestEnvelope_AgreesWithTheNodesCodec(t *testing.T) {
	sent, err := payload.Parse(envelope{"InstanceRequest", []byte(`{"a":1}`)}.appendTo(nil, "127.0.0.2", ""))
	if err != nil || sent.Type != "InstanceRequest" || sent.ClientIP != "127.0.0.2" || string(sent.Body) != `{"a":1}` {
		t.Fatalf("the node reads %+v, %v", sent, err)
	}
	message := sent.Append(nil)
	if got, err := parse(message); err != nil || got.Type != sent.Type || string(got.Body) != `{"a":1}` {
		t.Errorf("the client reads %+v, %v", got, err)
	}
	if _, err := parse(message[:5]); err == nil {
		t.Error("a cut message was read")
	}
}
