package proofs

import (
	"bytes"
	"context"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/nacos-group/nacos-sdk-go/clients"
	"github.com/nacos-group/nacos-sdk-go/common/constant"
	"github.com/nacos-group/nacos-sdk-go/vo"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	accessKeyName  = "sdk-key"
	accessKeyGroup = "SIGNED"
	// accessKeyNodeVariable makes TestAccessKey the child process that runs the Go 1.x SDK against that node.
	accessKeyNodeVariable = "ACCESS_KEY_GO_V1_NODE"
	accessKeyRefused      = "the registration was refused"
)

// A cluster with accounts accepts the AK/SK signatures of Go 1.x and of each gRPC SDK, and refuses those that Go 1.x
// makes with a wrong secret key. A failed call is repeated only after an election.
func TestAccessKey(t *testing.T) {
	if node := os.Getenv(accessKeyNodeVariable); node != "" {
		accessKeyRegister(t, netip.MustParseAddrPort(node))
		return
	}
	install(t, grpcSDKs)
	c, admin := startWithAccounts(t)
	secret := admin.must(t, "tokens create "+accessKeyName+" public rw --access-key")
	catchUp(t, c)
	c.Settle()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()

	t.Run("signs with an access key", func(t *testing.T) {
		t.Run("go-v1", func(t *testing.T) { accessKeyOverHTTP(ctx, t, c, secret) })
		for _, sdk := range grpcSDKs {
			t.Run(sdk, func(t *testing.T) { accessKeyOverGRPC(ctx, t, c, secret, sdk) })
		}
	})
}

// accessKeyOverHTTP runs Go 1.x in a child process. Its background tasks end only with the process, and would
// otherwise go on during later tests.
func accessKeyOverHTTP(ctx context.Context, t *testing.T, c *cluster.Cluster, secret string) {
	self, err := os.Executable()
	must(t, err)
	register := func(secret string) ([]byte, error) {
		child := exec.CommandContext(ctx, self, "-test.run", "^TestAccessKey$")
		child.Dir = newDir(t, "go-v1")
		child.Env = append(os.Environ(), accessKeyNodeVariable+"="+c.Nodes[0].HTTP, "AGENT_SECRET_KEY="+secret)
		return child.CombinedOutput()
	}
	var output []byte
	c.Retry(true, func() bool {
		output, err = register(secret)
		return err != nil
	})
	if err != nil {
		t.Fatalf("with the right secret key: %v\n%s", err, output)
	}
	output, _ = register("wrong")
	if !bytes.Contains(output, []byte(accessKeyRefused)) {
		t.Fatalf("a wrong secret key was not refused:\n%s", output)
	}
}

// accessKeyRegister is all that the child process does.
func accessKeyRegister(t *testing.T, node netip.AddrPort) {
	naming, err := clients.NewNamingClient(vo.NacosClientParam{
		ServerConfigs: []constant.ServerConfig{{IpAddr: node.Addr().String(), Port: uint64(node.Port())}},
		ClientConfig: &constant.ClientConfig{
			AccessKey: accessKeyName, SecretKey: os.Getenv("AGENT_SECRET_KEY"),
			TimeoutMs: 10_000, NotLoadCacheAtStart: true, LogDir: "log", CacheDir: "cache",
		},
	})
	must(t, err)
	_, err = naming.RegisterInstance(vo.RegisterInstanceParam{
		Ip: "127.0.0.1", Port: 1, ServiceName: "go-v1", GroupName: accessKeyGroup, Weight: 1, Enable: true, Ephemeral: true,
	})
	if err != nil {
		t.Fatalf("%s: %v", accessKeyRefused, err)
	}
}

// accessKeyOverGRPC writes, reads and lists, since SDKs sign a list differently.
func accessKeyOverGRPC(ctx context.Context, t *testing.T, c *cluster.Cluster, secret, sdk string) {
	a := startSDK(t, sdk, "AGENT_ACCESS_KEY="+accessKeyName, "AGENT_SECRET_KEY="+secret)
	grpcRideOutElections(a, c)
	client, err := a.Open(ctx, "signer", c.Nodes[0].HTTP, "") // one node, so that it reads what it wrote
	must(t, err)
	_, err = client.Register(ctx, accessKeyGroup, sdk, grpcHost(1))
	must(t, err)
	_, err = client.Subscribe(ctx, accessKeyGroup, sdk)
	must(t, err)
	hosts, err := client.Query(ctx, accessKeyGroup, sdk)
	must(t, err)
	services, _, err := client.List(ctx, "", accessKeyGroup, 1, 100)
	must(t, err)
	if len(hosts) != 1 || !slices.Contains(services, sdk) {
		t.Fatalf("instances %v, services %v", hosts, services)
	}
}
