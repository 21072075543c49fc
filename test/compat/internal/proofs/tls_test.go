package proofs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	tlsPatience = 2 * time.Minute
	// tlsDenied is the service and the data ID of the attempts that must fail. No client has a local copy of it.
	tlsDenied = "denied.properties"
	// The contents are properties of the Spring example.
	tlsFirst  = "greeter.motto=first"
	tlsSecond = "greeter.motto=second"
)

var tlsAccount = agent.Account{User: "orders", Password: password}

// With accounts and --tls-required, each SDK works by its recipe in docs/tls-clients.md. It gets nothing in plain text,
// and nothing from a node that has a foreign CA's certificate on one of its ports.
func TestTLSRecipes(t *testing.T) {
	sdks := slices.Concat(grpcSDKs, []string{"java-1", "node", "spring-cloud"})
	join := func(t *testing.T, sdk string) *tlsApp {
		return &tlsApp{t: t, sdk: sdk, command: commandOf(t, sdk), home: filepath.Join(newDir(t, sdk), "home")}
	}
	inLockstep(t, sdks, join, func(all *lockstep[*tlsApp]) {
		c := startTLSCluster(t)
		// JVMs that start together can keep each other from connecting in time.
		all.inTurn(func(a *tlsApp) {
			a.prepare(c)
			if a.sdk == "spring-cloud" {
				a.springWorks()
				a.springIsRefused()
				return
			}
			a.works()
		})
		all.each(func(a *tlsApp) {
			if a.program != nil {
				a.isRefused()
			}
		})
		services := c.admin.must(t, "services list")
		if strings.Contains(services, tlsDenied) {
			t.Errorf("a refused client has registered:\n%s", services)
		}
	})
}

// tlsCluster has one node with the right certificate on both ports. A client that distrusts one port never
// gets to show whether it verifies the other, so each port has a node on which only it is foreign.
type tlsCluster struct {
	*cluster.Cluster
	genuine, foreignHTTP, foreignGRPC *cluster.Node
	admin                             shell
}

func startTLSCluster(t *testing.T) *tlsCluster {
	c := &tlsCluster{Cluster: newCluster(t, append(accountFlags(t, password), "--tls-required", "--election-timeout", "3s")...)}
	c.genuine, c.foreignHTTP, c.foreignGRPC = c.Nodes[0], c.Nodes[1], c.Nodes[2]
	roots := x509.NewCertPool()
	for _, dir := range []string{"certs", "foreign"} {
		must(t, c.Command("tls", "init", dir, "--nodes", "127.0.0.1"))
		ca, err := os.ReadFile(filepath.Join(c.Dir, dir, "ca.pem"))
		must(t, err)
		roots.AppendCertsFromPEM(ca)
	}
	c.HTTPS = &http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	certificate := func(port, dir string) []string {
		stem := filepath.Join(c.Dir, dir, "127.0.0.1")
		return []string{"--" + port + "-tls-cert-file", stem + ".pem", "--" + port + "-tls-key-file", stem + "-key.pem"}
	}
	c.genuine.Flags = certificate("http", "certs")
	c.foreignHTTP.Flags = slices.Concat(certificate("http", "foreign"), certificate("grpc", "certs"))
	c.foreignGRPC.Flags = slices.Concat(certificate("http", "certs"), certificate("grpc", "foreign"))
	must(t, c.StartAll())

	c.admin = shellOf(c.Cluster).as("admin", password).withEnv("ROLLCALL_ADDR="+c.genuine.HTTP, "ROLLCALL_CA_FILE=certs/ca.pem")
	c.admin.until(t, tlsPatience, "namespaces list")
	c.Token = c.admin.must(t, "tokens create observer * r")
	c.admin.withInput(password).must(t, "accounts create orders")
	c.admin.must(t, "accounts bind orders shop")
	c.admin.must(t, "accounts grant shop public:*:naming/* rw")
	c.admin.must(t, "accounts grant shop public:*:config/* r")
	c.publish(t, tlsDenied, tlsFirst)
	catchUp(t, c.Cluster)
	c.Settle()
	return c
}

func (c *tlsCluster) publish(t *testing.T, dataID, content string) {
	t.Helper()
	c.admin.withInput(content).must(t, "configs set "+agent.ConfigGroup+"/"+dataID+" -f -")
}

// tlsApp is an application with one SDK.
type tlsApp struct {
	t                  *testing.T
	sdk, command, home string
	cluster            *tlsCluster
	program            *agent.Agent // nil for Spring
}

func (a *tlsApp) isJava() bool { return strings.HasPrefix(a.command, "java ") }

func (a *tlsApp) prepare(c *tlsCluster) {
	a.cluster = c
	tlsProvideFiles(a.t, a.sdk, a.home, filepath.Join(c.Dir, "certs"))
	if a.isJava() {
		a.command = tlsTrustInJVM(a.t, a.home, a.command)
	}
}

// address is that of a node as the SDK's recipe writes it.
func (a *tlsApp) address(n *cluster.Node) string {
	if a.sdk == "node" {
		return n.HTTP
	}
	return "https://" + n.HTTP
}

func (a *tlsApp) works() {
	t := a.t
	ctx, cancel := context.WithTimeout(t.Context(), tlsPatience)
	defer cancel()
	a.program = startAgent(t, a.sdk, a.command, a.home)
	grpcRideOutElections(a.program, a.cluster.Cluster)
	a.program.AwaitConnection = slices.Contains(grpcSDKs, a.sdk)
	server := a.address(a.cluster.genuine)

	naming, err := a.program.OpenTLS(ctx, "naming", server, tlsAccount)
	must(t, err)
	lists, err := naming.Subscribe(ctx, defaultGroup, a.sdk)
	must(t, err)
	_, err = naming.Register(ctx, defaultGroup, a.sdk, tlsInstance)
	must(t, err)
	_, err = lists.Await(ctx, 0, grpcIsList(tlsInstance))
	must(t, err)

	a.cluster.publish(t, a.sdk, tlsFirst)
	configs, err := a.program.OpenConfigsTLS(ctx, "configs", server, tlsAccount)
	must(t, err)
	content, err := configs.Read(ctx, a.sdk)
	must(t, err)
	if content != tlsFirst {
		t.Fatalf("read %q, want %q", content, tlsFirst)
	}
	changes, err := configs.Listen(ctx, a.sdk)
	must(t, err)
	a.cluster.publish(t, a.sdk, tlsSecond)
	_, err = changes.Await(ctx, 0, func(l agent.Line) bool { return l.Content == tlsSecond })
	must(t, err)
}

var tlsInstance = agent.Host{IP: "127.0.0.1", Port: 8080, Weight: 1, Healthy: true, Ephemeral: true}

// tlsAttempt is a way to connect that must fail.
type tlsAttempt struct {
	name, server string
	recipe       bool
}

func (a *tlsApp) attempts() []tlsAttempt {
	c := a.cluster
	all := []tlsAttempt{
		{name: "plain-text", server: c.genuine.HTTP},
		{name: "foreign-http", server: a.address(c.foreignHTTP), recipe: true},
	}
	if slices.Contains(httpSDKs, a.sdk) {
		return all
	}
	all = append(all, tlsAttempt{name: "foreign-grpc", server: a.address(c.foreignGRPC), recipe: true})
	if a.isJava() { // the other SDKs have one setting for both ports
		all = append(all, tlsAttempt{name: "plain-grpc", server: a.address(c.genuine)})
	}
	return all
}

const (
	tlsNotConnected = "client not connected"
	tlsUnknownUser  = "unknown user!"
	tlsNoToken      = "get access token failed"
	tlsNoServer     = "failed to connect server"
)

// tlsErrors has what each SDK says after each attempt, as the page quotes it.
var tlsErrors = map[string]map[string]string{
	"go-v2":    {"plain-text": tlsNotConnected, "foreign-http": tlsUnknownUser, "foreign-grpc": tlsNotConnected},
	"go-2.3.6": {"plain-text": tlsNotConnected, "foreign-http": tlsUnknownUser, "foreign-grpc": tlsNotConnected},
	"java-1":   {"plain-text": "this port requires TLS: use https://", "foreign-http": "PKIX path building failed"},
	"java-2":   {"plain-text": tlsNotConnected, "foreign-http": tlsUnknownUser, "foreign-grpc": tlsNotConnected, "plain-grpc": tlsNotConnected},
	"java-3":   {"plain-text": tlsNotConnected, "foreign-http": tlsUnknownUser, "foreign-grpc": tlsNotConnected, "plain-grpc": tlsNotConnected},
	"java-3.3": {"plain-text": tlsNotConnected, "foreign-http": tlsUnknownUser, "foreign-grpc": tlsNotConnected, "plain-grpc": tlsNotConnected},
	"node":     {"plain-text": "Error Status: 403", "foreign-http": "unable to verify the first certificate"},
	"py-2":     {"plain-text": tlsNoServer, "foreign-http": tlsNoToken, "foreign-grpc": tlsNoServer},
	"py-3":     {"plain-text": tlsNoToken, "foreign-http": tlsNoToken, "foreign-grpc": tlsNotConnected},
}

func (a *tlsApp) isRefused() {
	ctx, cancel := context.WithTimeout(a.t.Context(), tlsPatience)
	defer cancel()
	a.program.Retries = 0
	a.program.AwaitConnection = false
	var all sync.WaitGroup
	for _, attempt := range a.attempts() {
		all.Go(func() { a.fails(ctx, attempt) })
	}
	all.Wait()
	must(a.t, ctx.Err())
}

// fails expects the cause in either error, because most SDKs hide it in one: Java reads an empty configuration, for example.
func (a *tlsApp) fails(ctx context.Context, attempt tlsAttempt) {
	var registering sync.WaitGroup
	var registerErr error
	registering.Go(func() { registerErr = a.register(ctx, attempt) })
	content, readErr := a.read(ctx, attempt)
	registering.Wait()

	if registerErr == nil {
		a.t.Errorf("%s: the registration is accepted", attempt.name)
	}
	if content != "" {
		a.t.Errorf("%s: read %q", attempt.name, content)
	}
	said := fmt.Sprintf("registration: %v\nread: %v", registerErr, readErr)
	want, known := tlsErrors[a.sdk][attempt.name]
	if !known || !strings.Contains(strings.ToLower(said), strings.ToLower(want)) {
		a.t.Errorf("%s: want %q in\n%s", attempt.name, want, said)
	}
}

func (a *tlsApp) register(ctx context.Context, attempt tlsAttempt) error {
	open := a.program.OpenAs
	if attempt.recipe {
		open = a.program.OpenTLS
	}
	naming, err := open(ctx, attempt.name, attempt.server, tlsAccount)
	if err != nil {
		return err
	}
	_, err = naming.Register(ctx, defaultGroup, tlsDenied, tlsInstance)
	return err
}

func (a *tlsApp) read(ctx context.Context, attempt tlsAttempt) (content string, err error) {
	var configs *agent.Configs
	name := attempt.name + "-configs"
	if attempt.recipe {
		configs, err = a.program.OpenConfigsTLS(ctx, name, attempt.server, tlsAccount)
	} else {
		configs, err = a.program.OpenConfigs(ctx, name, attempt.server, "", tlsAccount)
	}
	if err != nil {
		return "", err
	}
	return configs.Read(ctx, tlsDenied)
}
