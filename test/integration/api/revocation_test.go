package api

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// Credentials are revoked at the first node while their streams are open at the last.
func TestRevocation_ReachesEveryNodeAndEndsStreams(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.Start(t, 3, func(o *server.Options) { o.Auth, o.Stdout = true, io.Discard })
		c, last := newClient(t, nodes.Members()[0]), nodes.Members()[2]
		accounts := c.node.Node.State().Accounts
		nodes.Until("the first account", func() bool { return accounts().Key != "" })
		admin, _ := accounts().User("admin")
		issuer := auth.New(auth.Options{Accounts: accounts})
		c.tokens["admin"], c.tokens["second"] = issuer.Token(admin), issuer.Token(admin)
		token, key := c.createToken(apiv1.KindBearer), c.createToken(apiv1.KindAccessKey)

		for i, tc := range []struct {
			name   string
			shown  map[string]string
			revoke call
		}{
			{"log-out", map[string]string{"accessToken": c.tokens["second"]}, call{"second", "POST", "/logout", "", nil}},
			{"API token", map[string]string{"accessToken": token.Secret}, revocationOf(token)},
			{"access key", signOrders(key), revocationOf(key)},
		} {
			query := url.Values{}
			for name, value := range tc.shown {
				query.Set(name, value)
			}
			everywhere := func(status int) {
				for _, m := range nodes.Members() {
					newClient(t, m).await(get("/nacos/v1/ns/instance/list?serviceName=orders&"+query.Encode()), status, "")
				}
			}
			everywhere(http.StatusOK)
			subscriber := dialAs(t, last, tc.shown)
			subscriber.Subscribe("orders", "")
			watchEnded := openWatch(t, last.HTTP+apiv1.Prefix+"/watch?service=orders&"+query.Encode())

			c.insist(tc.revoke) // a repeated revocation is refused; the nodes tell the outcome
			everywhere(http.StatusForbidden)
			c.await(call{"admin", "PUT", fmt.Sprint("/instance?service=orders&ip=10.0.0.1&port=", i+1), "", nil}, 200, "")
			wait.Until(t, tc.name+": the end of the watch", watchEnded.Load)
			wait.Until(t, tc.name+": the end of the subscription", subscriber.Gone)
			_, got := dialAs(t, last, tc.shown).Call("ServiceQueryRequest", `{"serviceName":"orders"}`)
			if got["errorCode"] != 403.0 {
				t.Errorf("%s: a new connection is answered %v", tc.name, got)
			}
		}
		c.await(call{"admin", "GET", "/audit?action=auth.refused&q=admin&limit=1", "", nil}, 200,
			`{"items":[{"node":"n3","request":"gRPC","error":"token invalid!"}]}`)
	})
}

// createToken takes a new name for each attempt: an unknown outcome loses the secret.
func (c *client) createToken(kind string) apiv1.NewAPIToken {
	var a cluster.Answer
	attempt := 0
	wait.Until(c.t, "a token", func() bool {
		attempt++
		a = c.send(call{user: "admin", method: "POST", target: "/tokens", body: fmt.Sprintf(
			`{"name":"%s-%d","kind":%[1]q,"namespaces":["public"],"action":"r","ttl":"1h"}`, kind, attempt)})
		return a.Status == http.StatusOK
	}, func() string { return a.Body })
	return decode[apiv1.NewAPIToken](a)
}

func revocationOf(t apiv1.NewAPIToken) call {
	return call{user: "admin", method: "DELETE", target: "/token?name=" + t.Name}
}

func signOrders(key apiv1.NewAPIToken) map[string]string {
	data := fmt.Sprint(time.Now().UnixMilli(), "@@DEFAULT_GROUP@@orders")
	mac := hmac.New(sha1.New, []byte(key.Secret))
	mac.Write([]byte(data))
	return map[string]string{"ak": key.Name, "data": data, "signature": base64.StdEncoding.EncodeToString(mac.Sum(nil))}
}

// dialAs waits until the gRPC port has seen its node ready, then connects.
func dialAs(t *testing.T, m *cluster.Member, headers map[string]string) *grpcclient.Client {
	address := m.Node.GRPC().Addr().String()
	probe := grpcclient.Open(t, address, nil)
	wait.Until(t, "the gRPC port", func() bool {
		answer, err := probe.Try("ServerCheckRequest", []byte("{}"))
		return err == nil && answer.Type == "ServerCheckResponse"
	})
	c := grpcclient.Dial(t, address)
	c.Headers = headers
	return c
}

func openWatch(t *testing.T, target string) (ended *atomic.Bool) {
	request := must(http.NewRequestWithContext(t.Context(), http.MethodGet, target, nil))
	response := must(memnet.Client().Do(request))
	if response.StatusCode != http.StatusOK {
		t.Fatalf("watch: %s", response.Status)
	}
	ended = new(atomic.Bool)
	var reader sync.WaitGroup
	t.Cleanup(reader.Wait)
	reader.Go(func() {
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		ended.Store(true)
	})
	return ended
}
