package clitest_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/admin"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// This file has the applications on which the test of slips runs its commands.

const (
	oldText, presentText, newText = "page-size: 10\n", "page-size: 20\n", "page-size: 50\n"
	canary, otherReplica          = "10.0.0.5", "10.0.0.6"
	shopPassword                  = "a-secret-for-tests"
)

// displayNames are those of the shop's namespaces, by id.
var displayNames = map[string]string{"prod": "Production", "dev": "Development", "dev-feature": "Feature"}

// layout is where the applications really are. The guide's commands assume the zero value.
type layout struct{ group, cluster string }

// shop is a node with the guide's applications. In prod, orders has three providers and a consumer, and two replicas listen
// to orders.yaml. A consumer in dev-feature asks for greeter, which runs in dev.
type shop struct {
	*clitest.Shell
	layout
	node *cluster.Member

	mu      sync.Mutex
	weights map[string]map[string]float64 // that the consumers hold, by service and IP
	texts   map[string]string             // by the listener's IP
}

// openShop must be called inside memnet.Test, in an empty directory.
func openShop(t *testing.T, l layout, accounts bool) *shop {
	s := &shop{layout: l, weights: map[string]map[string]float64{}, texts: map[string]string{}}
	s.group = cmp.Or(l.group, "DEFAULT_GROUP")
	s.Shell = clitest.New(t, func() []*cobra.Command { return slices.Concat(commands(), admin.Commands()) })
	s.write("password", shopPassword)
	s.node = cluster.Start(t, 1, func(o *server.Options) {
		o.HTTPAddr = "127.0.0.1:8848"
		o.GRPCAddr = "127.0.0.1:9848"
		o.AuthOff = !accounts
		if accounts {
			o.Auth = true
			o.AuthAdminPasswordFile = "password"
		}
	}).Members()[0]
	t.Setenv(cli.EnvName("addr"), s.Through("127.0.0.1:8848"))
	if accounts {
		t.Setenv(cli.EnvName("user"), "admin")
		t.Setenv(cli.EnvPassword, shopPassword)
		time.Sleep(time.Second)
	}
	for id, name := range displayNames {
		s.Must("namespaces set " + id + " --name " + name)
	}
	if accounts { // those steps are judged by what a login may do, and each login is costly
		return s
	}
	for _, text := range []string{oldText, presentText} {
		s.write("orders.yaml", text)
		s.prepare("configs set orders.yaml -f orders.yaml -n prod")
	}
	s.write("orders.yaml", newText)
	s.write("configs/orders.yaml", newText)
	s.startApplications()
	return s
}

func (s *shop) startApplications() {
	for ip, zone := range map[string]string{"10.0.1.5": "a", "10.0.1.6": "b", "10.0.1.7": "b"} {
		s.provide("prod", "orders", sdkmodel.Instance{IP: ip, Port: 8080, Cluster: s.cluster, Metadata: map[string]string{"zone": zone}})
	}
	s.provide("dev", "greeter", sdkmodel.Instance{IP: "10.0.3.1", Port: 8080})
	for namespace, service := range map[string]string{"prod": "orders", "dev-feature": "greeter"} {
		consumer := sdkmodel.StartNaming(s.options(namespace, "10.0.2.1"))
		s.T.Cleanup(consumer.Close)
		if err := consumer.Subscribe(service); err != nil {
			s.T.Fatal(err)
		}
	}
	for _, ip := range []string{canary, otherReplica} {
		listener := sdkmodel.StartConfigs(s.options("prod", ip))
		s.T.Cleanup(listener.Close)
		listener.Listen(s.group, "orders.yaml", func(text string) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.texts[ip] = text
		})
	}
	time.Sleep(2 * time.Second)
	if !s.serves(1, 1, 1) || !s.holds(presentText, presentText) {
		s.T.Fatalf("the consumers start with %s", s)
	}
}

func (s *shop) options(namespace, ip string) sdkmodel.Options {
	return sdkmodel.Options{SDK: sdkmodel.Java, Nodes: []string{"127.0.0.1:9848"}, Source: netip.MustParseAddr(ip), Namespace: namespace, Group: s.group, Observer: s}
}

func (s *shop) provide(namespace, service string, in sdkmodel.Instance) {
	provider := sdkmodel.StartNaming(s.options(namespace, in.IP))
	s.T.Cleanup(provider.Close)
	if err := provider.Register(service, in); err != nil {
		s.T.Fatal(err)
	}
}

// prepare runs a line without a slip.
func (s *shop) prepare(line string) {
	s.T.Helper()
	if s.group != "DEFAULT_GROUP" {
		line += " -g " + s.group
	}
	s.Stdin = shopPassword
	s.Must(line)
}

func (s *shop) write(name, content string) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		s.T.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		s.T.Fatal(err)
	}
}

// Listed and Failed make the shop the observer of its consumers.
func (s *shop) Listed(service string, body []byte) {
	weights, err := servingWeights(body)
	if err != nil {
		s.T.Errorf("%v: %s", err, body)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.weights[service] = weights
}

func (*shop) Failed(sdkmodel.Step, error) {}

// serves reports whether the consumer of orders has its three providers with these weights. 0 stands for one that it lacks.
func (s *shop) serves(first, second, third float64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.weights["orders"]
	return held["10.0.1.5"] == first && held["10.0.1.6"] == second && held["10.0.1.7"] == third
}

func (s *shop) borrows() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.weights["greeter"]) > 0
}

func (s *shop) holds(ofCanary, ofOther string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.texts[canary] == ofCanary && s.texts[otherReplica] == ofOther
}

// admits reports whether a token or a user's login lets its holder register in orders.
func (s *shop) admits(token string) bool {
	target := "/nacos/v1/ns/instance?namespaceId=prod&serviceName=orders&ip=10.0.1.8&port=8080&groupName=" + s.group + "&accessToken=" + token
	answer, err := s.node.Call(http.MethodPost, target, "")
	return err == nil && answer.Status == http.StatusOK
}

// takesPublish reports whether a token may publish a configuration in prod.
func (s *shop) takesPublish(token string) bool {
	answer, err := s.node.Call(http.MethodPost, "/nacos/v1/cs/configs?tenant=prod&dataId=probe&content=x&group="+s.group+"&accessToken="+token, "")
	return err == nil && answer.Status == http.StatusOK
}

func (s *shop) login(user string) string {
	var session struct{ AccessToken string }
	answer, err := s.node.Call(http.MethodPost, "/nacos/v1/auth/login", "username="+user+"&password="+shopPassword)
	if err != nil || json.Unmarshal([]byte(answer.Body), &session) != nil {
		s.T.Fatalf("the login of %s: %v %v", user, answer, err)
	}
	return session.AccessToken
}

// holdings names the instances and the contents that the clients have.
func (s *shop) holdings() (all []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, weights := range s.weights {
		all = slices.AppendSeq(all, maps.Keys(weights))
	}
	for ip, text := range s.texts {
		all = append(all, ip+" "+text)
	}
	return all
}

func (s *shop) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprintf("%v and %q", s.weights, s.texts)
}
