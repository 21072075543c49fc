package clitest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// This file has the applications on which the test of harm runs its commands.

const (
	tokenTTL = time.Minute
	// marker is an instance of orders without a client. A change of its weight shows which consumers still follow the list.
	marker = "127.0.1.9"
)

// What a client can lose, besides an instance, which goes by its IP, and a configuration, which goes by its name.
const (
	listUpdates   = "later lists"
	configUpdates = "later contents"
)

var providerIPs = []string{"127.0.1.1", "127.0.1.2", "127.0.1.3"}

// site is a cluster with accounts. In prod, an application of each SDK provides orders, consumes it, and listens to two
// configurations, all as the user shop. One more consumer has the user ops, and so sees what becomes of those providers.
type site struct {
	*clitest.Shell
	cluster *cluster.Cluster

	mu      sync.Mutex
	holders []*holder
}

// holder is what one application holds, and all that it has ever lost. The site's mutex guards it.
type holder struct {
	site    *site
	name    string
	listens bool
	weights map[string]float64
	texts   map[string]string
	lost    map[string]bool
}

// openSite must be called inside memnet.Test, in an empty directory. tweak may be nil.
func openSite(t *testing.T, nodes int, tweak func(*server.Options)) *site {
	s := &site{Shell: clitest.New(t, allCommands)}
	s.write("password", shopPassword)
	s.write("receiver", "http://"+receiverAddr+"/")
	s.write("signing-key", "whsec_"+strings.Repeat("A", 32))
	s.cluster = cluster.Start(t, nodes, func(o *server.Options) {
		host := "127.0.0." + strings.TrimPrefix(o.NodeID, "n")
		o.HTTPAddr = host + ":8848"
		o.GRPCAddr = host + ":9848"
		o.Auth = true
		o.AuthAdminPasswordFile = "password"
		o.AuthTokenTTL = tokenTTL
		cluster.Idle(o)
		if tweak != nil {
			tweak(o)
		}
	})
	t.Setenv(cli.EnvName("addr"), s.Through("127.0.0.1:8848"))
	t.Setenv(cli.EnvName("user"), "admin")
	t.Setenv(cli.EnvPassword, shopPassword)
	time.Sleep(time.Second)
	s.Must("namespaces set prod")
	s.addUser("shop")
	s.addUser("ops")
	s.write("orders.yaml", oldText)
	s.Must("configs set orders.yaml -f orders.yaml -n prod")
	s.write("orders.yaml", presentText)
	s.Must("configs set orders.yaml -f orders.yaml -n prod")
	s.Must("configs set common.yaml -f orders.yaml -n prod")
	s.write("orders.yaml", newText)
	s.setMarker(1)
	return s
}

func cheapHash(t *testing.T, password string) string {
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	return string(hash)
}

// addUser makes a user with a role of the same name. An imported hash keeps its logins cheap.
func (s *site) addUser(name string) {
	body := fmt.Sprintf(`{"user":%q,"hash":%q}`, name, cheapHash(s.T, shopPassword))
	s.call("admin", http.MethodPost, "/api/v1/users/import", body, "Content-Type: application/json")
	s.Must("accounts bind " + name + " " + name)
	s.Must("accounts grant " + name + " prod:*:* rw")
}

func (s *site) call(user, method, target, body string, headers ...string) {
	s.T.Helper()
	headers = append(headers, "Username: "+user, "Password: "+shopPassword)
	answer, err := s.cluster.Members()[0].Call(method, target, body, headers...)
	if err != nil || answer.Status != http.StatusOK {
		s.T.Fatalf("%s %s: %v %v", method, target, answer, err)
	}
}

func (s *site) setMarker(weight int) {
	form := fmt.Sprintf("namespaceId=prod&serviceName=orders&ip=%s&port=8080&ephemeral=true&weight=%d&%s", marker, weight, cluster.Lasting)
	s.call("ops", http.MethodPost, "/nacos/v1/ns/instance", form)
}

func (s *site) write(name, content string) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		s.T.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		s.T.Fatal(err)
	}
}

// startApplications lets them log in as user, and returns when each holds everything.
func (s *site) startApplications(user, password string) {
	for i, sdk := range []sdkmodel.SDK{sdkmodel.Java1, sdkmodel.Java, sdkmodel.Go} {
		h, options := s.newHolder(sdk, providerIPs[i], user, password)
		provider := h.consume(options)
		if err := provider.Register("orders", sdkmodel.Instance{IP: providerIPs[i], Port: 8080}); err != nil {
			s.T.Fatal(err)
		}
		h.listen(options)
	}
	h, options := s.newHolder(sdkmodel.Java, "127.0.2.1", "ops", shopPassword)
	h.consume(options)
	time.Sleep(6 * time.Second) // Go sends its first listen after five

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range s.holders {
		lacksText := h.listens && len(h.texts) != 2
		if lacksText || len(h.weights) != len(providerIPs)+1 {
			s.T.Fatalf("%s starts with %v and %q", h.name, h.weights, h.texts)
		}
	}
}

func (s *site) newHolder(sdk sdkmodel.SDK, ip, user, password string) (*holder, sdkmodel.Options) {
	h := &holder{site: s, name: sdk.Name + " as " + user, texts: map[string]string{}, lost: map[string]bool{}}
	s.holders = append(s.holders, h)
	options := sdkmodel.Options{
		SDK: sdk, Source: netip.MustParseAddr(ip), Namespace: "prod", Observer: h,
		Username: user, Password: password, RenewsLogin: true,
		Seed: len(s.cluster.Members()) - 1, // all begin at the last node, which the commands for members take away
	}
	for _, m := range s.cluster.Members() {
		address := strings.TrimPrefix(m.HTTP, "http://")
		if !sdk.HTTP() {
			address = strings.Replace(address, ":8848", ":9848", 1)
		}
		options.Nodes = append(options.Nodes, address)
	}
	return h, options
}

func (h *holder) consume(options sdkmodel.Options) sdkmodel.Discovery {
	client := sdkmodel.StartDiscovery(options)
	h.site.T.Cleanup(client.Close)
	if err := client.Subscribe("orders"); err != nil {
		h.site.T.Fatal(err)
	}
	return client
}

func (h *holder) listen(options sdkmodel.Options) {
	h.listens = true
	client := sdkmodel.StartConfiguration(options)
	h.site.T.Cleanup(client.Close)
	for _, name := range []string{"orders.yaml", "common.yaml"} {
		client.Listen("DEFAULT_GROUP", name, func(text string) {
			h.site.mu.Lock()
			defer h.site.mu.Unlock()
			h.texts[name] = text
			if text == "" {
				h.lost[name] = true
			}
		})
	}
}

// Listed and Failed make a holder the observer of its client. An instance that returns later was lost all the same.
func (h *holder) Listed(_ string, body []byte) {
	weights, err := servingWeights(body)
	if err != nil {
		h.site.T.Errorf("%v: %s", err, body)
	}
	h.site.mu.Lock()
	defer h.site.mu.Unlock()
	for ip := range h.weights {
		if weights[ip] == 0 {
			h.lost[ip] = true
		}
	}
	h.weights = weights
}

func (*holder) Failed(sdkmodel.Step, error) {}

// servingWeights reads a list of either protocol, and has the weights of its serving instances by IP.
func servingWeights(body []byte) (map[string]float64, error) {
	type host struct {
		IP               string
		Weight           float64
		Enabled, Healthy bool
	}
	var sent struct {
		Hosts       []host
		ServiceInfo struct{ Hosts []host }
	}
	err := json.Unmarshal(body, &sent)
	weights := map[string]float64{}
	for _, host := range slices.Concat(sent.Hosts, sent.ServiceInfo.Hosts) {
		if host.Enabled && host.Healthy && host.Weight > 0 {
			weights[host.IP] += host.Weight
		}
	}
	return weights, err
}

// losses lets every token end, and then has the names of the clients by what they have lost.
// An SDK that is refused keeps what it has, so a last change of the list and of a content must reach each.
func (s *site) losses() map[string][]string {
	const (
		eviction   = 35 * time.Second
		poll       = 12 * time.Second
		lastText   = "last: true"
		lastWeight = 2
	)
	time.Sleep(tokenTTL + eviction)
	s.setMarker(lastWeight)
	s.call("ops", http.MethodPost, "/nacos/v1/cs/configs", "tenant=prod&group=DEFAULT_GROUP&dataId=common.yaml&content="+lastText)
	time.Sleep(poll)

	s.mu.Lock()
	defer s.mu.Unlock()
	losses := map[string][]string{}
	for _, h := range s.holders {
		if h.weights[marker] != lastWeight {
			h.lost[listUpdates] = true
		}
		if h.listens && h.texts["common.yaml"] != lastText {
			h.lost[configUpdates] = true
		}
		for what := range h.lost {
			losses[what] = append(losses[what], h.name)
		}
	}
	return losses
}
