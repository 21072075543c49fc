package configs

import (
	"fmt"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestHTTP_Contents(t *testing.T) {
	scenarios(t, oneNode, map[string]func(client){
		"bytes are kept and match their md5":       bytesAreKept,
		"content and headers stay text":            staysText,
		"omitted attributes":                       omittedAttributes,
		"public is the default namespace":          publicIsDefault,
		"compare and swap":                         compareAndSwap,
		"one of several creators wins":             oneCreatorWins,
		"other encodings of a publish":             otherEncodings,
		"content of 2 MiB":                         largestContent,
		"what is refused is not stored":            refusedIsNotStored,
		"no route that an SDK could call is a 404": noRouteIs404,
		"tags":   grayByTag,
		"labels": grayByLabels,
		"a swap of a beta compares with the beta": betaSwap,
		"a delete takes the beta along":           deleteTakesBeta,
		"a forwarded address is not believed":     forwardedIsIgnored,
		"v2":                                      version2,
		"v3":                                      version3,
	})
}

func bytesAreKept(c client) {
	for sent, stored := range map[string]string{
		"\ufeff a=1\r\n\x00\n": "\ufeff a=1\r\n\x00\n", `{"a": "1+1 & 100%"}`: `{"a": "1+1 & 100%"}`, "a\xff\xe8\xaeb": "a\ufffd\ufffdb",
		"jk8ssl": "jk8ssl", // its md5 starts with zeros
	} {
		c.put("a", sent)
		c.read("a").is(200, stored).header("Content-MD5", config.MD5(stored))
		c.get(v2+c.key("a")).shows("data", stored)
		c.with(noWait).poll(c.line("a", stored)).is(200, "")
	}
}

func staysText(c client) {
	const page = "<script>alert(1)</script>"
	c.put("a&type=html&encryptedDataKey="+url.QueryEscape("k\r\nSet-Cookie: a\x00"), page)
	c.with("Accept: text/html").read("a").is(200, page).header("Content-Type", "text/plain;charset=UTF-8").header("Config-Type", "html").
		header("X-Content-Type-Options", "nosniff").header("Cache-Control", "no-cache,no-store").
		header("Set-Cookie", "").header("Encrypted-Data-Key", "k%0D%0ASet-Cookie%3A+a%00")
	for _, target := range []string{v1 + c.key("a&show=all"), v2 + c.key("a"), v3Client + c.key("a"), v3Admin + c.key("a")} {
		c.with("Accept: text/html").get(target).has(200, "alert").header("Content-Type", "application/json")
	}
	c.put("a&encryptedDataKey=a2V5%2B%2F%3D", "x")
	c.read("a").header("Encrypted-Data-Key", "a2V5+/=")
}

func omittedAttributes(c client) {
	c.put("a&type=yaml&desc=d&appName=shop&config_tags=blue", "1")
	c.put("a", "2")
	c.read("a&show=all").shows("type", "text", "desc", "<nil>", "appName", "shop", "configTags", "blue")
	c.put("a&appName=&config_tags=&type=YAML&use=u", "3")
	c.get(v1+"/catalog"+c.key("a")).shows("data.type", "text", "data.configTags", "<nil>", "data.use", "u")
	c.read("a&show=all").shows("appName", "")
	c.read("b&show=all").is(200, "")
	c.get(v1+"/catalog"+c.key("b")).shows("data", "<nil>")
}

func publicIsDefault(c client) {
	c.put("a", "1")
	c.holds("a&tenant=public", "1")
	c.search("tenant=public").shows("pageItems.*.dataId", "a", "pageItems.0.tenant", "")
	c.lacks("a&tenant=other")
	c.delete(v1+c.key("a&tenant=public")).is(200, "true")
	c.lacks("a")
}

func compareAndSwap(c client) {
	const lost = "caused: Cas publish fail, server md5 may have changed.;"
	c.with("casMd5: 0").put("a", "1")
	c.with("casMd5: 0").publish("a", "2").is(500, lost)
	c.publish("a&casMd5=0", "2").is(500, lost)
	c.with("casMd5: 0").publish("a&casMd5="+config.MD5("1"), "2").is(500, lost)
	c.with("casMd5: 0").do("POST", v2+c.key("a"), "content=2").has(500, `"code":20005`)
	c.holds("a", "1")
	c.with("casMd5: "+config.MD5("1")).put("a&casMd5=0", "2")
	c.put("a", "2") // as a client does after a timeout
	c.history("a").shows("pageItems.*.opType", "U U I")
}

func oneCreatorWins(c client) {
	statuses := make([]int, 8)
	var wg sync.WaitGroup
	for i := range statuses {
		wg.Go(func() { statuses[i] = c.with("casMd5: 0").publish("a", fmt.Sprint(i)).Status })
	}
	wg.Wait()
	winner := c.read("a").has(200, "").Body
	for i, status := range statuses {
		if (status == 200) != (fmt.Sprint(i) == winner) {
			c.t.Fatalf("statuses %v, but the content is %s", statuses, winner)
		}
	}
}

func otherEncodings(c client) {
	inQuery := strings.Repeat("订", 6000) // 54 kB when encoded
	c.do("POST", v1+c.key("a&content="+url.QueryEscape(inQuery)), "").is(200, "true")
	c.holds("a", inQuery)
	c.do("POST", v1+c.key("a&content="+url.QueryEscape(inQuery+inQuery)), "").has(431, "")
	c.upload(v1+c.key("a"), "", "content", "a part").is(200, "true")
	c.holds("a", "a part")
	c.do("POST", v1+c.key("a&encoding=GBK"), "content=%B6%A9").is(200, "true")
	c.holds("a", "订")
	c.with(asJSON).do("POST", v2+c.key("a"), `{"content":"as JSON"}`).shows("data", "true")
	c.with(asJSON).do("POST", v2+c.key("a"), `{"content":"secret`).
		is(400, `{"code":20002,"message":"parameter validate error","data":"the body must be a JSON object"}`)
	c.holds("a", "as JSON")
}

func largestContent(c client) {
	largest := strings.Repeat("%", config.MaxContent) // each byte is sent as three
	c.put("a", largest)
	c.publish("a", largest+"x").has(400, "over 2097152 bytes")
	c.publish("a", largest+largest).has(413, "larger than 7340032 bytes")
	c.holds("a", largest)
	c.do("POST", "/v1/ns/instance", largest).has(413, "larger than 1048576 bytes")
}

func refusedIsNotStored(c client) {
	for params, text := range map[string]string{
		"a%20b":                                 "Param 'dataId' is illegal, illegal characters",
		strings.Repeat("a", 257):                "the param length should not exceed 256.\r\n",
		"":                                      "invalid dataId : ",
		"a&tenant=a.b":                          "Param 'namespaceId/tenant' is illegal",
		"a&appName=" + strings.Repeat("a", 129): "too long appName, over 128",
		"a&config_tags=1,2,3,4,5,6":             "too much config_tags, over 5",
		"a&tag=a%20b":                           "invalid tag : a b",
		"a&content=%20":                         "content is blank",
		"a&grayName=canary":                     "grayRuleExp",
		"a&grayRuleExp=zone=a":                  "grayName",
	} {
		c.publish(params, "x").has(400, text)
	}
	c.do("POST", v1+c.key("a"), "").has(400, "'content'")
	c.history("a").shows("totalCount", "0")
	longest := strings.Repeat("a", 256)
	c.put(longest, "x")
	c.holds(longest, "x")
	c.put(".hidden", "x")
	c.holds(".hidden", "x")
}

func noRouteIs404(c client) {
	for _, path := range []string{"/v1/cs/config", "/v1/cs/capacity", "/v2/cs/configs", v3Client + "/", "/v3/admin/cs/metrics/ip", "/nacos" + v1} {
		c.get(path+c.key("a")).has(503, "has no route")
	}
	c.put("a", "x")
	c.get("/"+v1+c.key("a")).is(200, "x") // a surplus slash is ignored
	c.do("PUT", v1+c.key("a"), "content=x").has(503, "has no route PUT")
	c.get("/v1/cs/ops/derby").has(404, "")
	c.get("/v1/cs/health").is(200, "UP")
}

func grayByTag(c client) {
	c.put("a&config_tags=canary&type=json", "formal")
	c.lacks("a&tag=canary")
	c.put("a&tag=canary", "gray")
	c.read("a&tag=canary").is(200, "gray").header("Config-Type", "json").header("tag", "canary")
	c.with("Vipserver-Tag: canary").holds("a", "gray")
	c.with("Vipserver-Tag: other").holds("a", "formal")
	c.with("Vipserver-Tag: canary", noWait).poll(c.line("a", "gray")).is(200, "")
	c.with(noWait).poll(c.line("a", "gray")).is(200, c.changed("a"))
	c.delete(v1+c.key("a&tag=canary")).is(200, "true")
	c.lacks("a&tag=canary")
	c.holds("a", "formal")
	for i := range config.MaxGrays {
		c.put(fmt.Sprint("a&tag=t", i), "gray")
	}
	c.publish("a&tag=more", "gray").is(400, "caused: gray config version is over max count :10;")
}

func grayByLabels(c client) {
	c.put("a", "formal")
	c.put("a&grayName=east&grayRuleExp="+url.QueryEscape("zone=east&&tier=1"), "gray")
	c.holds("a", "formal")
	c.read("a&beta=true&grayName=east").shows("data.content", "gray", "data.betaIps", "zone=east,tier=1")
	c.read("a&beta=true").shows("data", "<nil>")
	stored := c.node.Node.State().Configs().Get(config.NewKey("", c.group, "a"))
	if got := stored.For(&config.Client{Labels: map[string]string{"zone": "east", "tier": "1"}}); got.Content != "gray" {
		c.t.Errorf("a client with the labels gets %q", got.Content)
	}
	c.delete(v1+c.key("a&grayName=east")).is(200, "true")
	c.get(v3Admin+"/beta"+c.key("a&grayName=east")).has(404, "not in beta")
	c.holds("a", "formal")
}

func betaSwap(c client) {
	c.put("a", "v1")
	c.with(forMe).put("a", "b1")
	c.with(forMe, "casMd5: "+config.MD5("v1")).publish("a", "b2").has(500, "Cas publish gray config fail")
	c.history("a").shows("totalCount", "2")
	c.with(forMe, "casMd5: "+config.MD5("b1")).put("a", "b2")
	c.read("a").is(200, "b2").header("isBeta", "true")
	c.delete(v1+c.key("a&beta=maybe")).has(400, "beta")
	c.delete(v1+c.key("a&beta=TRUE")).shows("message", "stop beta ok")
	c.holds("a", "v1")
}

func deleteTakesBeta(c client) {
	c.put("a", "formal")
	c.with(forMe).put("a", "beta")
	c.delete(v1+c.key("a")).is(200, "true")
	c.lacks("a")
	c.read("a&beta=true").shows("data", "<nil>")
}

func forwardedIsIgnored(c client) {
	c = c.with("X-Forwarded-For: 10.1.1.1")
	c.put("a", "formal")
	c.put("a&betaIps=10.1.1.1", "beta")
	c.holds("a", "formal")
	c.history("a").shows("pageItems.*.srcIp", "127.0.0.1 127.0.0.1", "pageItems.*.publishType", "gray formal")
}

func version2(c client) {
	key := c.key("a&namespaceId=dev")
	c.do("POST", v2+key, "content=%20").has(400, `"code":10000`)
	c.do("POST", v2+key, "content=port%3D1&configTags=blue&srcUser=deploy").shows("code", "0", "data", "true")
	c.get(v2+key).shows("data", "port=1").header("Content-MD5", config.MD5("port=1"))
	c.read("a&tenant=dev&show=all").shows("configTags", "blue", "createUser", "deploy")
	c.get(v2+"/searchDetail"+c.key("&tenant=dev&pageNo=1&pageSize=9&config_detail=port*")).shows("totalCount", "1")
	c.get(v2+"/searchDetail"+c.key("&tenant=dev&pageNo=1&pageSize=9&config_detail=port")).shows("totalCount", "0")
	c.delete(v2+key).shows("data", "true")
	c.get(v2+key).has(404, `"code":20004`)
}

func version3(c client) {
	for _, path := range []string{v3Admin, v3Console} {
		c.do("POST", path+"?dataId=a&group=g", "content=x").has(400, "'groupName'")
		c.do("POST", path+c.key("a"), "content=x&type=json&desc=d").shows("data", "true")
		c.get(path+c.key("a")).shows("data.content", "x", "data.namespaceId", "public", "data.groupName", c.group, "data.desc", "d")
		c.get(v3Client+c.key("a")).shows("data.content", "x", "data.contentType", "json", "data.md5", config.MD5("x"), "data.beta", "false")
		c.get(path+"/list"+c.key("*&type=json")).shows("data.pageItems.*.dataId", "a", "data.pageItems.0.content", "<missing>")
		c.get(path+"/list"+c.key("*&configDetail=y")).shows("data.totalCount", "0")
		c.with(forMe).do("POST", path+c.key("a"), "content=beta").shows("data", "true")
		c.get(path+"/beta"+c.key("a")).shows("data.content", "beta", "data.grayName", "beta",
			"data.grayRule", `{"type":"beta","version":"1.0.0","expr":"127.0.0.1","priority":2147483647}`)
		c.get(v3Client+c.key("a")).shows("data.content", "beta", "data.beta", "true")
		c.delete(path+c.key("a")).shows("data", "true")
	}
	c.get(v3Client+c.key("a")).shows("code", "20004", "data", "<nil>")
	c.get(v3Admin+c.key("a")).has(404, `"code":20004`)
	c.get(v3Console+c.key("a")).shows("code", "0", "data", "<nil>")
}

func TestHTTP_BelievesATrustedProxy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const address = "2001:db8:1234:5678:9abc:def0:1234:5678"
		direct := newClient(t, start(t, 1, func(o *server.Options) { o.AuthOff, o.TrustedProxies = true, []string{"127.0.0.1"} }).Leader())
		behind := direct.with("X-Forwarded-For: " + address)
		behind.put("a", "formal")
		direct.history("a").shows("pageItems.0.srcIp", address)
		direct.with("betaIps: "+address).put("a", "beta")
		behind.holds("a", "beta")
		behind.with(noWait).poll(behind.line("a", "beta")).is(200, "")
		direct.holds("a", "formal")
	})
}
