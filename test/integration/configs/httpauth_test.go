package configs

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// output is what a node prints.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

var passwordLine = regexp.MustCompile(`password, shown only this once: (\S+)\n`)

// accounts are an administrator and alice, who may read and write the group `mine`.
type accounts struct {
	admin, alice client
	log          *output
}

const (
	secret        = "s3cr3t-content"
	alicePassword = "pa55-of-alice"
)

func (c client) login(user, password string) client {
	token := c.do("POST", "/v1/auth/login", "username="+user+"&password="+url.QueryEscape(password)).at("accessToken")
	return c.with("Authorization: Bearer " + token)
}

// permission grants with POST and revokes with DELETE.
func (a accounts) permission(method, resource, action string) {
	a.admin.do(method, "/v1/auth/permissions?role=dev&action="+action+"&resource="+resource, "").has(200, "")
}

// native calls /api/v1.
func (c client) native(method, target, body string) response {
	answer, _ := c.node.Call(method, "/api/v1"+target, body, c.with(asJSON).headers...)
	if answer.Status == 201 {
		answer.Status = 200
	}
	return response{answer, c.t, target}
}

func withAccounts(t *testing.T) accounts {
	out, log := new(output), new(output)
	nodes := start(t, 1, func(o *server.Options) {
		o.Auth, o.Stdout, o.Logger = true, out, hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, Output: log})
	})
	nodes.Until("a password", func() bool { return passwordLine.MatchString(out.String()) })
	nobody := newClient(t, nodes.Leader())
	a := accounts{admin: nobody.login("admin", passwordLine.FindStringSubmatch(out.String())[1]).in("theirs"), log: log}
	a.admin.do("POST", "/v1/auth/users", "username=alice&password="+alicePassword).has(200, "")
	a.admin.do("POST", "/v1/auth/roles", "role=dev&username=alice").has(200, "")
	a.permission("POST", ":mine:config/*", "rw")
	a.permission("POST", "*:*:naming/*", "rw")
	a.alice = nobody.login("alice", alicePassword).in("mine")
	a.admin.put("a", secret)
	a.admin.with("betaIps: 10.0.0.1").put("a", secret)
	a.alice.put("a", "hers")
	return a
}

// The scenarios share a node, because its accounts cost four password hashes.
func TestHTTP_Accounts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		a := withAccounts(t)
		for name, run := range map[string]func(accounts){
			"every route checks its key":              everyRouteChecks,
			"lists leave out what may not be read":    listsAreFiltered,
			"batches check each key":                  batchesCheckEachKey,
			"a poll ends with its permission":         revokedPoll,
			"history and audit name the account":      writesNameTheAccount,
			"tokens need an action on configurations": tokens,
			"signatures":          signatures,
			"no secret is logged": noSecretIsLogged,
		} {
			t.Log(name)
			run(a)
		}
	})
}

func (c client) anonymous() client { c.headers = nil; return c }

func everyRouteChecks(a accounts) {
	key := a.admin.key("a&content=x&id=" + a.admin.id("a") + "&nid=" + a.admin.history("a").at("pageItems.0.id"))
	routes := []string{"GET " + v1 + "/catalog", "GET " + v1 + "/listener", "GET " + v1History, "GET " + v1History + "/previous",
		"GET /v2/cs/history/detail", "GET " + v3Client}
	for _, path := range []string{v1, v2, v3Admin, v3Console} {
		routes = append(routes, "GET "+path, "POST "+path, "DELETE "+path)
	}
	for _, prefix := range []string{"/v2/cs", "/v3/admin/cs", "/v3/console/cs"} {
		routes = append(routes, "GET "+prefix+"/history", "GET "+prefix+"/history/list", "GET "+prefix+"/history/previous")
	}
	for _, path := range []string{v3Admin, v3Console} {
		routes = append(routes, "GET "+path+"/beta", "DELETE "+path+"/beta", "GET "+path+"/listener")
	}
	for _, c := range []client{a.alice, a.alice.anonymous()} {
		for _, route := range routes {
			method, path, _ := strings.Cut(route, " ")
			c.do(method, path+key, "").has(403, "Forbidden")
		}
		for _, variant := range []string{"&show=all", "&beta=true", "&tag=t"} {
			c.get(v1+key+variant).has(403, "Forbidden")
		}
		c.delete(v1+key+"&beta=true").has(403, "Forbidden")
		c.get(v1History+key+"&search=accurate").has(403, "Forbidden")
		c.poll(c.line("a", "")+a.admin.line("a", "")).has(403, "Forbidden")
		c.read("a&namespaceId=dev").has(403, "Forbidden")
	}
	a.permission("POST", ":theirs:config/a", "r")
	defer a.permission("DELETE", ":theirs:config/a", "r")
	a.alice.in("theirs").holds("a", secret)
	a.alice.in("theirs").publish("a", "x").has(403, "Forbidden")
}

func listsAreFiltered(a accounts) {
	c := a.alice
	c.search("dataId=a&group=*").shows("pageItems.*.group", "mine", "totalCount", "1")
	c.get(v2+"/searchDetail?dataId=&group=&pageNo=1&pageSize=9&config_detail=s3*").shows("totalCount", "0")
	c.get(v3Admin+"/list?dataId=a").shows("data.pageItems.*.groupName", "mine")
	c.get(v1History+"/configs?tenant=").shows("*.group", "mine")
	c.get(v1+"?exportV2=true").lists("mine/a", ".metadata.yml")
	c.get("/v1/console/namespaces").shows("data.0.configCount", "1")
	result := a.admin.park(c.line("a", "hers") + a.admin.line("a", secret) + a.admin.line("end", ""))
	c.get("/v1/cs/listener?ip=127.0.0.1&all=true").shows("lisentersGroupkeyStatus", "map[a+mine:"+config.MD5("hers")+"]")
	a.admin.put("end", "x")
	result().is(200, a.admin.changed("end"))
}

func batchesCheckEachKey(a accounts) {
	c, hers, theirs := a.alice, a.alice.id("a"), a.admin.id("a")
	c.get(v1+"?export=true&group=mine&ids="+theirs).has(403, "Forbidden")
	c.delete(v1+c.key("a&delType=ids&ids="+hers+","+theirs)).has(403, "Forbidden")
	c.clone("tenant=", theirs, "copy").has(403, "Forbidden")
	c.in("theirs").clone("tenant=", hers, "copy").has(403, "Forbidden")
	c.upload(v1+"?import=true", pack("mine/copy", "x", "theirs/copy", "x")).has(403, "Forbidden")
	c.get(v1History+c.key("a&nid="+a.admin.history("a").at("pageItems.0.id"))).has(403, "Please check")
	a.admin.search("dataId=copy&group=*").shows("totalCount", "0")
	a.admin.search("dataId=a&group=*").shows("totalCount", "2")
	c.clone("tenant=", hers, "copy").shows("data.succCount", "1")
	c.delete(v1+"?delType=ids&ids="+c.id("copy")).shows("data", "true")
}

func revokedPoll(a accounts) {
	a.permission("POST", ":theirs:config/lent", "r")
	result := a.alice.park(a.admin.line("lent", ""))
	a.permission("DELETE", ":theirs:config/lent", "r")
	a.admin.put("lent", "x")
	result().has(403, "Forbidden")
}

func writesNameTheAccount(a accounts) {
	c := a.alice
	c.put("named&src_user=mallory", "1")
	c.with(forMe).put("named", "2")
	c.delete(v1+c.key("named&beta=true")).shows("data", "true")
	c.upload(v1+"?import=true&policy=OVERWRITE", pack("mine/named", "3")).shows("data.succCount", "1")
	c.delete(v1+c.key("named")).is(200, "true")
	c.history("named").shows("pageItems.*.srcUser", "alice alice alice alice alice")
	a.admin.native("GET", "/audit?limit=5", "").shows("items.*.user", "alice alice alice alice alice",
		"items.*.action", "config.delete config.publish config.delete config.publish config.publish")
}

func (a accounts) token(name, members string) string {
	return a.admin.native("POST", "/tokens", `{"name":"`+name+`","ttl":"1h","namespaces":["public"],"action":"rw"`+members+`}`).at("secret")
}

func tokens(a accounts) {
	c := a.admin.anonymous().with("Authorization: Bearer " + a.token("naming", ""))
	c.read("a").has(403, "Forbidden")
	c.publish("a", "x").has(403, "Forbidden")
	c.search("").shows("totalCount", "0")
	c = c.anonymous().with("Authorization: Bearer " + a.token("reader", `,"configAction":"r"`))
	c.holds("a", secret)
	c.publish("a", "x").has(403, "Forbidden")
}

func signatures(a accounts) {
	key := a.token("app", `,"kind":"access-key","configAction":"rw"`)
	sign := func(text string) string {
		mac := hmac.New(sha1.New, []byte(key))
		mac.Write([]byte(text))
		return base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	now := fmt.Sprint(time.Now().UnixMilli())
	signed := func(prefix string) client {
		return a.admin.anonymous().with("Spas-AccessKey: app", "Timestamp: "+now, "Spas-Signature: "+sign(prefix+now))
	}
	signed("theirs+").put("signed", "x")
	signed("public+theirs+").holds("signed&tenant=public", "x")
	signed("").poll(a.admin.line("signed", "")).is(200, a.admin.changed("signed"))
	signed("mine+").read("signed").has(403, "signature invalid")
	signed("").delete(v1+"?delType=ids&ids="+a.admin.id("signed")).has(403, "signature invalid")
	a.admin.anonymous().with("ak: app", "data: "+now, "signature: "+sign(now)).read("signed").has(403, "unknown user")
}

// Some SDKs send content, user name and password in the query.
func noSecretIsLogged(a accounts) {
	c := a.alice.anonymous()
	target := v1 + c.key("logged&username=alice&password="+alicePassword+"&content="+secret)
	var seen strings.Builder
	for range 40 { // the access log has one request in a hundred
		seen.WriteString(c.do("POST", target, "").is(200, "true").Body)
		seen.WriteString(c.do("POST", target+"&tenant=dev", "").has(403, "").Body)
		seen.WriteString(c.do("POST", target+"&casMd5=0", "").has(500, "").Body)
	}
	a.alice.delete(v1+c.key("logged")).is(200, "true")
	metrics, _ := c.node.Call("GET", "/metrics", "", a.admin.headers...)
	for place, text := range map[string]string{
		"responses": seen.String(), "log": a.log.String(), "metrics": metrics.Body,
		"audit log": a.admin.native("GET", "/audit", "").has(200, "config.publish").Body,
	} {
		if strings.Contains(text, secret) || strings.Contains(text, alicePassword) {
			c.t.Errorf("a secret is in the %s", place)
		}
	}
}
