package rpc

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// What servers answer to a batch.
const (
	nacos20 = `{"resultCode":500,"errorCode":302}`
	nacos22 = `{"resultCode":200,"type":"batchRegisterInstance"}`
	rNacos  = `{"resultCode":200,"type":"registerInstance"}`
)

// oldServer negotiates no abilities, like Nacos before 2.3 and r-nacos, and is slow to process the setup.
type oldServer struct {
	batchAnswer string
	failure     error // the gRPC status of every call, if set
	mu          sync.Mutex
	checks      int
	writes      []string
}

func (s *oldServer) serve(_ any, stream grpc.ServerStream) error {
	var e envelope
	var m message
	if err := stream.RecvMsg(&e); err != nil {
		return err
	}
	if e.kind == "ConnectionSetupRequest" {
		return stream.RecvMsg(&e)
	}
	if err := json.Unmarshal(e.body, &m); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure != nil {
		return s.failure
	}
	answer := `{"resultCode":200}`
	if s.checks++; e.kind != "ServerCheckRequest" && s.checks < 4 {
		answer = `{"resultCode":500,"errorCode":301}`
	} else if m.Type == batchType {
		answer = s.batchAnswer
	}
	if m.Type != "" {
		s.writes = append(s.writes, m.Type)
	}
	return stream.SendMsg(&envelope{body: []byte(answer)})
}

func (s *oldServer) dial(t *testing.T) *Conn {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.ForceServerCodec(codec{}), grpc.UnknownServiceHandler(s.serve))
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	anonymous, _ := nacosapi.New(context.Background(), nacosapi.Options{})
	conn, err := Dial(t.Context(), "http://host:8848", Options{
		Addr: func(string) string { return listener.Addr().String() }, Timeout: time.Minute,
		Credentials: anonymous, Count: func(_, _ string) {},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	return conn
}

func TestWithdraw_OneOfSeveralAtOtherServers(t *testing.T) {
	for name, c := range map[string]struct {
		answer  string
		want    []string
		refused bool
	}{
		"Nacos 2.2": {nacos22, []string{batchType}, false},
		"r-nacos":   {rNacos, []string{batchType, "deregisterInstance"}, false},
		"Nacos 2.0": {nacos20, []string{batchType}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := &oldServer{batchAnswer: c.answer}
			conn := s.dial(t)
			err := conn.Withdraw(t.Context(), naming.Registration{Port: 1}, []naming.Registration{{Port: 2}})
			s.mu.Lock()
			defer s.mu.Unlock()
			if nacosapi.Refused(err) != c.refused || !slices.Equal(s.writes, c.want) {
				t.Errorf("sent %v, got %v", s.writes, err)
			}
			if conn.Err() != nil || conn.Rollcall || conn.Persistent {
				t.Errorf("retired by %v, rollcall %t, persistent %t", conn.Err(), conn.Rollcall, conn.Persistent)
			}
		})
	}
}

func TestReweigh_TakesEffectAtOtherServers(t *testing.T) {
	for answer, want := range map[string][]string{
		nacos22: {batchType},
		nacos20: {batchType, "registerInstance"},
		rNacos:  {batchType, "deregisterInstance", "registerInstance"},
	} {
		s, set := &oldServer{batchAnswer: answer}, []naming.Registration{{Weight: 2}}
		err := s.dial(t).Reweigh(t.Context(), set[0], set)
		s.mu.Lock()
		if err != nil || !slices.Equal(s.writes, want) {
			t.Errorf("%s: sent %v, got %v", answer, s.writes, err)
		}
		s.mu.Unlock()
	}
}

func TestCodec_RegistersNothingThatNacosSDKGoNeeds(t *testing.T) {
	if n := protoregistry.GlobalFiles.NumFilesByPackage(""); n > 0 {
		t.Errorf("%d protobuf files are registered in the package of Nacos' messages", n)
	}
	if name := fmt.Sprintf("%T", encoding.GetCodecV2("proto")); !strings.HasPrefix(name, "*proto.") {
		t.Errorf("the global codec is %s", name)
	}
}

func FuzzCodec(f *testing.F) {
	seed, _ := codec{}.Marshal(&envelope{kind: "A", headers: map[string]string{"k": "v"}, body: []byte("{}")})
	f.Add(seed)
	f.Add(seed[:len(seed)-1])
	f.Fuzz(func(t *testing.T, data []byte) {
		var c codec
		var first, second envelope
		if c.Unmarshal(data, &first) != nil {
			return
		}
		again, _ := c.Marshal(&first)
		if c.Unmarshal(again, &second) != nil || first.kind != second.kind || !slices.Equal(first.body, second.body) {
			t.Errorf("%+v became %+v", first, second)
		}
	})
}

func TestUnavailable_ForLackOfMemoryKeepsTheConnection(t *testing.T) {
	for text, kept := range map[string]bool{"not enough request memory on this node (--request-memory, 16 MiB)": true, "going away": false} {
		s := new(oldServer)
		conn := s.dial(t)
		s.mu.Lock()
		s.failure = status.Error(codes.Unavailable, text)
		s.mu.Unlock()
		err := conn.Withdraw(t.Context(), naming.Registration{Port: 1}, nil)
		conn.Check(t.Context())
		if err == nil || nacosapi.Refused(err) || (conn.Err() == nil) != kept {
			t.Errorf("%s: got %v, retired by %v", text, err, conn.Err())
		}
	}
}
