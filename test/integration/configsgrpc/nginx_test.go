package configsgrpc

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// The requests of nacos-group's nginx-nacos-upstream, which never logs in.
const (
	nginxList      = "/nacos/v1/ns/instance/list?serviceName=SHOP%40%40orders&namespaceId=dev"
	nginxConfig    = "/nacos/v1/cs/configs?&group=SHOP&dataId=shop.yaml&tenant=dev&show=all"
	nginxSetup     = `{"clientVersion":"v2.10.0","abilities":{},"labels":{"source":"sdk","module":"naming"}}`
	nginxSubscribe = `{"headers":{},"namespace":"dev","serviceName":"orders","groupName":"SHOP","subscribe":true,"clusters":""}`
)

// nginxGets sends a request as the module does while nginx reads its configuration.
func (s secured) nginxGets(target, password string, status int, part string) {
	s.t.Helper()
	conn, err := new(sockets.Dialer).DialContext(s.t.Context(), "tcp", s.Node.HTTPAddr())
	if err != nil {
		s.t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: Nacos-Java-Client:v2.10.0\r\nConnection: close\r\n"+
		"username: ann\r\npassword: %s\r\n\r\n", target, s.Node.HTTPAddr(), password)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); err != nil || response.StatusCode != status || !strings.Contains(string(body), part) {
		s.t.Errorf("%s: %d %s %v, want %d with %s", target, response.StatusCode, body, err, status, part)
	}
}

func (s secured) nginxConnects(password string) *grpcclient.Client {
	c := grpcclient.Open(s.t, s.Node.GRPC().Addr().String(), nil)
	c.Headers = map[string]string{"username": "ann", "password": password}
	c.SetUp(nginxSetup)
	return c
}

func TestNginx_FollowsWithPasswordHeadersUntilThePasswordChanges(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		admin := s.as("admin")
		moveTo := func(ip string) {
			admin.OK("InstanceRequest", object{"namespace": "dev", "groupName": "SHOP", "serviceName": "orders", "type": "registerInstance",
				"instance": object{"ip": ip, "port": 80, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true}})
		}
		moveTo("127.0.0.2")
		admin.PublishConfig(shop, "first", nil)
		s.nginxGets(nginxList, "password", 200, `"ip":"127.0.0.2"`)
		s.nginxGets(nginxConfig, "password", 200, `"content":"first"`)

		nginx := s.nginxConnects("password")
		nginx.OK("SubscribeServiceRequest", nginxSubscribe)
		expect(t, "changed", len(nginx.ListenConfigs(shop.Holding("first"))), 0)
		admin.PublishConfig(shop, "second", nil)
		expect(t, "notified", nginx.ConfigChanged(), shop)
		expect(t, "content", nginx.QueryConfig(shop), "second")
		expect(t, "what ann may not read", nginx.QueryConfig(secrets), forbidden)
		moveTo("127.0.0.3")
		nginx.Told("orders", "127.0.0.3")

		hash, err := bcrypt.GenerateFromPassword([]byte("changed"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		s.commit(command.UserUpdate{User: account.User{Name: "ann", Hash: string(hash)}})
		s.nginxGets(nginxList, "password", 403, "unknown user!")
		outdated := s.nginxConnects("password")
		expect(t, "a read with the old password", outdated.QueryConfig(shop), forbidden)
		code, _ := outdated.Code("SubscribeServiceRequest", nginxSubscribe)
		expect(t, "a subscription with it", code, 403)
		wait.Until(t, "the first connection ends", nginx.Gone)
		expect(t, "with the new password", s.nginxConnects("changed").QueryConfig(shop), "second")
	})
}

func TestPasswordHeaders_YieldToATokenAndProveLargeWrites(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		c, large := s.nginxConnects("password"), strings.Repeat("x", 200<<10)
		code, _ := c.Code(publish, shop.With(object{"content": large}))
		expect(t, "a reader's publish", code, 403)
		s.commit(command.PermissionAdd{Permission: account.Permission{Role: "readers", Resource: "dev:SHOP:config/*", Action: "w"}})
		c.PublishConfig(shop, large, nil)
		c.Headers["accessToken"] = "forged"
		expect(t, "beside a bad token", c.QueryConfig(shop), forbidden)
	})
}

func TestPasswordHeaders_YieldToASignature(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startSecured(t).nginxConnects("password")
		c.Headers["ak"], c.Headers["Spas-AccessKey"] = "unknown", "unknown"
		expect(t, "a read", c.QueryConfig(shop), forbidden)
		code, _ := c.Code("SubscribeServiceRequest", nginxSubscribe)
		expect(t, "a subscription", code, 403)
	})
}

func TestPasswordHeaders_WrongOnesDelayNoProvenConnectionAndKeepNoLargeBody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		s.as("admin").PublishConfig(shop, "first", nil)
		nginx, other := s.nginxConnects("password"), s.nginxConnects("")
		expect(t, "before", nginx.QueryConfig(shop), "first")
		for i := range 8 { // the next one has to wait for 2 s
			other.Headers["password"] = fmt.Sprint("wrong", i)
			expect(t, "a wrong password", other.QueryConfig(shop), forbidden)
		}
		began := time.Now()
		expect(t, "after", nginx.QueryConfig(shop), "first")
		if took := time.Since(began); took > 100*time.Millisecond {
			t.Errorf("the proven connection waited for %s", took)
		}
		_, got := other.Call(publish, shop.With(object{"content": strings.Repeat("x", 20<<10)}))
		if took := time.Since(began); got["message"] != registry.ErrOverloaded.Error() || took > 1500*time.Millisecond {
			t.Errorf("a large body: %v after %s", got, took)
		}
	})
}
