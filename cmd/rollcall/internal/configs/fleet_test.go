package configs

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/admin"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// fleet is a cluster with accounts, and applications that listen to orders.yaml. Commands run as an administrator.
type fleet struct {
	shell
	cluster *cluster.Cluster
	hash    string
	// apps are those that run, by the address of their host.
	apps  map[string]*app
	users map[string]bool
}

// app has an account of its own, so that it can be refused alone.
type app struct {
	sdkmodel.Options
	client sdkmodel.Configuration
	text   atomic.Value
}

func (a *app) holds() string {
	text, _ := a.text.Load().(string)
	return text
}

func withFleet(t *testing.T, nodes int, play func(*fleet)) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, nodes, func(o *server.Options) {
			host := "127.9.0." + strings.TrimPrefix(o.NodeID, "n")
			o.HTTPAddr = host + ":8848"
			o.GRPCAddr = host + ":9848"
			o.Auth = true
			o.Stdout = io.Discard
		})
		time.Sleep(3 * time.Second)
		hash, err := bcrypt.GenerateFromPassword([]byte("password"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		plain := clitest.New(t, func() []*cobra.Command { return append(admin.Commands(), Command()) })
		f := &fleet{shell: shell{plain, c.Members(), "public"}, cluster: c, hash: string(hash), apps: map[string]*app{}, users: map[string]bool{}}
		f.addUser("ops")
		f.propose(command.AdminSet{User: "ops", Admin: true})
		f.propose(command.PermissionAdd{Permission: account.Permission{Role: "shop", Resource: "public:*:*", Action: "rw"}})
		t.Setenv(cli.EnvName("addr"), c.Members()[0].HTTP)
		t.Setenv(cli.EnvName("user"), "ops")
		t.Setenv(cli.EnvPassword, "password")
		f.set("orders.yaml", "v: 1")
		f.write("next", "v: 2")
		play(f)
	})
}

func (f *fleet) propose(c command.Command) {
	f.T.Helper()
	if _, err := f.cluster.Leader().Node.Raft().Propose(f.T.Context(), c); err != nil {
		f.T.Fatal(err)
	}
}

func (f *fleet) addUser(name string) {
	if f.users[name] {
		return
	}
	f.users[name] = true
	f.propose(command.UserCreate{User: account.User{Name: name, Hash: f.hash}})
	f.propose(command.RoleAdd{Binding: account.RoleBinding{Role: "shop", User: name}})
}

// start reads and then listens, as an application does. It knows the nodes of some numbers, or else the first.
func (f *fleet) start(ip string, o sdkmodel.Options, nodes ...int) *app {
	port := 9848
	if o.SDK.HTTP() {
		port = 8848
	}
	if len(nodes) == 0 {
		nodes = []int{1}
	}
	for _, node := range nodes {
		o.Nodes = append(o.Nodes, fmt.Sprintf("127.9.0.%d:%d", node, port))
	}
	o.Source = netip.MustParseAddr(ip)
	o.Username = "app-" + ip
	o.Password = "password"
	f.addUser(o.Username)
	a := &app{Options: o, client: sdkmodel.StartConfiguration(o)}
	f.T.Cleanup(a.client.Close)
	f.apps[ip] = a
	if text, err := a.client.Read(group, "orders.yaml"); err == nil {
		a.text.Store(text)
	}
	a.client.Listen(group, "orders.yaml", func(text string) { a.text.Store(text) })
	return a
}

// startSome starts applications at 10.0.0.1 and the following addresses, and lets them settle.
func (f *fleet) startSome(n int, o sdkmodel.Options) {
	for i := range n {
		f.start(fmt.Sprint("10.0.0.", i+1), o)
	}
	time.Sleep(10 * time.Second)
}

func (f *fleet) kill(ip string) {
	f.apps[ip].client.Close()
	delete(f.apps, ip)
}

func (f *fleet) refuse(ip string) {
	f.propose(command.RoleRemove{Binding: account.RoleBinding{Role: "shop", User: "app-" + ip}})
}

func (f *fleet) admit(ip string) {
	f.propose(command.RoleAdd{Binding: account.RoleBinding{Role: "shop", User: "app-" + ip}})
}

func (f *fleet) hosts() []string { return slices.Sorted(maps.Keys(f.apps)) }

// holders checks how many applications hold a text once they have settled, and returns their hosts.
func (f *fleet) holders(text string, want int) []string {
	f.T.Helper()
	time.Sleep(10 * time.Second)
	found := slices.DeleteFunc(f.hosts(), func(ip string) bool { return f.apps[ip].holds() != text })
	if len(found) != want {
		f.T.Fatalf("%q is held by %v, want %d", text, found, want)
	}
	return found
}

// unchanged checks that a line stops, and that it leaves the history as it is.
func (f *fleet) unchanged(line string, code int, parts ...string) {
	f.T.Helper()
	before := f.Must("configs history orders.yaml -o json")
	f.prints(line, code, append(parts, "nothing was changed")...)
	if f.Must("configs history orders.yaml -o json") != before {
		f.T.Fatalf("%s has changed the configuration", line)
	}
}

// decoded runs a line with -o json.
func decoded[T any](s shell, line string) (value T) {
	s.T.Helper()
	if err := json.Unmarshal([]byte(s.Must(line+" -o json")), &value); err != nil {
		s.T.Fatal(err)
	}
	return value
}

// cut drops all that passes between a host and the first node.
func (f *fleet) cut(host netip.Addr) {
	node := netip.MustParseAddr("127.9.0.1")
	memnet.Current().SetLink(host, node, memnet.Link{Drop: true})
	memnet.Current().SetLink(node, host, memnet.Link{Drop: true})
}

// through returns the flag that sends a command through a proxy, which forwards what handle leaves to the first node.
func (f *fleet) through(handle func(http.ResponseWriter, *http.Request) bool) string {
	node, err := url.Parse(f.nodes[0].HTTP)
	if err != nil {
		f.T.Fatal(err)
	}
	forward := clitest.Relay(node)
	forward.Transport = memnet.Client().Transport
	proxy := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !handle(w, r) {
			forward.ServeHTTP(w, r)
		}
	}))
	f.T.Cleanup(proxy.Close)
	return " --addr " + proxy.URL
}
