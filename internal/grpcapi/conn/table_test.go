package conn

import (
	"maps"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/stats"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// pair is a connection as a table sees it.
func pair(t *testing.T, table *Table, address string) *Conn {
	t.Helper()
	near, far := net.Pipe()
	t.Cleanup(func() { near.Close(); far.Close() })
	remote, err := net.ResolveTCPAddr("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	l := transport.Listen(&oneConn{conn: fromAddress{near, remote}, closed: make(chan struct{})}, 1, 1000, idle{})
	defer l.Close()
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	return From(table.TagConn(t.Context(), &stats.ConnTagInfo{RemoteAddr: c.RemoteAddr()}))
}

type fromAddress struct {
	net.Conn
	remote net.Addr
}

func (c fromAddress) RemoteAddr() net.Addr { return c.remote }

// oneConn is a listener of one connection. After that, Accept waits for Close.
type oneConn struct {
	conn   net.Conn
	closed chan struct{}
}

func (o *oneConn) Accept() (net.Conn, error) {
	if c := o.conn; c != nil {
		o.conn = nil
		return c, nil
	}
	<-o.closed
	return nil, net.ErrClosed
}
func (o *oneConn) Close() error   { close(o.closed); return nil }
func (o *oneConn) Addr() net.Addr { return &net.TCPAddr{} }

func TestTable_IDsAreUniqueAndPlain(t *testing.T) {
	o := DefaultOptions()
	o.Node, o.Epoch = "n1", 7
	table := New(o)
	seen := map[string]bool{}
	for _, address := range []string{"127.0.0.1:80", "127.0.0.1:80", "[::1]:80", "[fe80::1%lo]:80", "[::ffff:10.0.0.1]:80"} {
		id := pair(t, table, address).ID()
		if seen[id] || strings.ContainsAny(id, ":% ") || !strings.HasSuffix(id, "_80_n1_7") || len(id) > registry.MaxSessionText {
			t.Errorf("%s: %q", address, id)
		}
		seen[id] = true
	}
	if id := pair(t, table, "[::ffff:10.0.0.1]:80").ID(); !strings.Contains(id, "_10.0.0.1_80_") {
		t.Errorf("%q", id)
	}
}

// A process that stood still has not read the answers that are there.
func TestTable_APauseOfTheProcessIsNoSilenceOfItsClients(t *testing.T) {
	table := New(DefaultOptions())
	c := pair(t, table, "127.0.0.1:80")
	now := time.Now()
	c.mu.Lock()
	c.stream, c.writing = fakeStream{}, true // the writer is not to run here
	c.opened = now.Add(-time.Hour)
	c.mu.Unlock()
	c.active.Store(now.Add(-time.Hour).UnixNano())
	if why := c.examine(now); why != "" || c.asked.IsZero() {
		t.Fatalf("not asked first: %q", why)
	}
	later := now.Add(time.Minute)
	excuse(c, later)
	if why := c.examine(later); why != "" {
		t.Errorf("ended for %q right after a pause", why)
	}
	if why := c.examine(later.Add(DefaultOptions().DetectTimeout)); why != Silent {
		t.Errorf("%q when no answer came after it", why)
	}
}

func TestInfo_IsBoundedAndClean(t *testing.T) {
	i := NewInfo(message.ConnectionSetup{
		ClientVersion: message.Text("Nacos-Java-Client:v2.5.1" + strings.Repeat("x", 1000)),
		Labels:        map[string]message.Text{"AppName": "a\nb\x00c"},
	}, "10.0.0.1")
	s := registry.SessionInfo{ID: "x", Node: "n1", Epoch: 1, ClientIP: i.ClientIP, App: i.App, Agent: i.Version}
	if err := registry.ValidateSession(s); err != nil || i.App != "abc" || i.Module != ModuleNaming || i.Kind() != "java 2.x" {
		t.Errorf("%+v, %q: %v", i, i.Kind(), err)
	}
	for version, kind := range map[string]string{"Nacos-Go-Client:v2.3.5": "go 2.x", "Nacos-Python-Client:v3.2.0": "python 3.x", "": "other", "x:y": "other", "Nacos-Java-Client:v12.0": "java"} {
		if got := (Info{Version: version}).Kind(); got != kind {
			t.Errorf("%q: %q", version, got)
		}
	}
}

func TestInfo_TakesOnlyAWellFormedDial(t *testing.T) {
	for label, want := range map[string]consumers.Dial{
		"7.2": {Session: 7, Number: 2}, "18446744073709551615.1": {Session: 1<<64 - 1, Number: 1},
		"": {}, "7": {}, "0.2": {}, "7.0": {}, "7.2.1": {}, "-7.2": {},
	} {
		info := NewInfo(message.ConnectionSetup{Labels: map[string]message.Text{"rollcall.dial": message.Text(label)}}, "10.0.0.1")
		if info.dial != want {
			t.Errorf("%q: %v, want %v", label, info.dial, want)
		}
	}
}

func TestRoster_CountsTheVersionsOfOpenConnections(t *testing.T) {
	o := DefaultOptions()
	o.Opened, o.Ended = func(*Conn) {}, func(*Conn, Reason) {}
	table := New(o)
	var last *Conn
	for _, version := range []string{"java", "java", "", "go"} {
		last = pair(t, table, "127.0.0.1:80")
		table.setUp(last, Info{Version: version})
	}
	last.Close(ClientGone)
	pair(t, table, "127.0.0.1:80").Close(ClientGone)
	if s := (Roster{Table: table}).Status(); s.Connections != 3 || !maps.Equal(s.Clients, map[string]int{"java": 2, "unknown": 1}) {
		t.Errorf("%d connections of %v", s.Connections, s.Clients)
	}
}

// The stream and the transport each report the end of a connection that the node has closed.
func TestClose_DecidesOnceAndForTheFirstReason(t *testing.T) {
	var calls []Reason
	o := DefaultOptions()
	o.Ended = func(_ *Conn, why Reason) { calls = append(calls, "ended "+why) }
	o.Stays = func(_ *Conn, why Reason) bool {
		calls = append(calls, "stays "+why)
		return true
	}
	table := New(o)
	c := pair(t, table, "127.0.0.1:80")
	table.setUp(c, Info{})
	c.Close(Fenced)
	c.Close(ClientGone)
	if !slices.Equal(calls, []Reason{"stays fenced", "ended fenced"}) {
		t.Errorf("the calls were %q", calls)
	}
}
