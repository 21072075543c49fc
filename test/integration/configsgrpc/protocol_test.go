package configsgrpc

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// The requests are those of the Java SDK, and the responses those of Nacos 2.5.1.
func TestExchanges_EqualNacos(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := dial(t, start(t, 1, nil).Leader(), nil)
		const (
			key     = `"headers":{},"module":"config","dataId":"shop.yaml","group":"SHOP","tenant":"dev"`
			ok      = `"resultCode":200,"errorCode":0,"success":true`
			missing = `ConfigQueryResponse {"resultCode":500,"errorCode":300,"message":"config data not exist","lastModified":0,"beta":false,"success":false}`
			badName = `"resultCode":500,"errorCode":400,"success":false,"message":"Param check invalid:Param 'dataId' is illegal, illegal characters should not appear in the param."`
			same    = `ConfigChangeBatchListenResponse {` + ok + `,"changedConfigs":[]}`
			changed = `ConfigChangeBatchListenResponse {` + ok + `,"changedConfigs":[{"group":"SHOP","dataId":"shop.yaml","tenant":"dev"}]}`
			done    = `ConfigPublishResponse {` + ok + `}`
			formal  = "98d4f054abda2f7daccd67665c6b2886"
			beta    = "987bcab01b929eb2c07877b224215c92"
		)
		holding := func(md5 string, on bool) string {
			return fmt.Sprintf(`"listen":%t,"configListenContexts":[{"group":"SHOP","md5":%q,"dataId":"shop.yaml","tenant":"dev"}]`, on, md5)
		}
		for i, step := range []struct {
			kind, fields, want string
			pushed             bool
		}{
			{query, key + `,"notify":false`, missing, false},
			{listen, holding("", true), same, false},
			{publish, key + `,"content":"名: 1\r\n","additionMap":{"encryptedDataKey":"","type":"yaml"}`, done, true},
			{listen, holding("", true), changed, false},
			{query, key + `,"localMd5":"` + formal + `"`, `ConfigQueryResponse {` + ok + `,"content":"名: 1\r\n","encryptedDataKey":"","contentType":"yaml","md5":"` + formal + `","beta":false}`, false},
			{listen, holding(formal, true), same, false},
			{publish, key + `,"content":"a: 2","casMd5":"0"`, `ConfigPublishResponse {"resultCode":500,"errorCode":500,"message":"Cas publish fail, server md5 may have changed.","success":false}`, false},
			{publish, `"dataId":"org.shop.Cart","group":"SHOP","tenant":"dev","content":"cart","casMd5":"0"`, done, false},
			{publish, key + `,"content":"beta","additionMap":{"betaIps":"127.0.0.1"}`, done, true},
			{listen, holding(formal, true), changed, false},
			{query, key, `ConfigQueryResponse {` + ok + `,"content":"beta","encryptedDataKey":"","contentType":"yaml","md5":"` + beta + `","beta":true}`, false},
			{listen, holding(beta, true), same, false},
			{publish, `"dataId":"cipher-aes-db","group":"SHOP","content":"b3BhcXVl","additionMap":{"encryptedDataKey":"c2FtcGxl"}`, done, false},
			{query, `"dataId":"cipher-aes-db","group":"SHOP"`, `ConfigQueryResponse {` + ok + `,"content":"b3BhcXVl","encryptedDataKey":"c2FtcGxl","contentType":"text","md5":"daba61f317d1cfbb7aaeb200e5d22ec3","beta":false}`, false},
			{publish, `"dataId":"名","group":"SHOP","content":"x"`, `ConfigPublishResponse {` + badName + `}`, false},
			{query, `"dataId":"名","group":"SHOP"`, `ConfigQueryResponse {` + badName + `,"lastModified":0,"beta":false}`, false},
			{remove, key, `ConfigRemoveResponse {` + ok + `}`, true},
			{listen, holding(beta, true), changed, false},
			{query, key, missing, false},
			{listen, holding("", true), same, false},
			{listen, holding("", false), same, false},
		} {
			kind, got := c.Call(step.kind, "{"+step.fields+"}")
			wantKind, body, _ := strings.Cut(step.want, " ")
			var want object
			if err := json.Unmarshal([]byte(body), &want); err != nil {
				t.Fatal(err)
			}
			if at, _ := got["lastModified"].(float64); at > 1e12 {
				want["lastModified"] = at
			} else if got["content"] != nil {
				t.Errorf("step %d: lastModified is %v", i, got["lastModified"])
			}
			if kind != wantKind || !reflect.DeepEqual(got, want) {
				t.Fatalf("step %d: got %s %v, want %s", i, kind, got, step.want)
			}
			if step.pushed {
				push := c.Push("ConfigChangeNotifyRequest")
				if want := shop.With(object{"headers": object{}, "module": "config", "requestId": push["requestId"].(string)}); !reflect.DeepEqual(push, want) {
					t.Fatalf("step %d: pushed %v", i, push)
				}
			}
		}
	})
}

func TestListen_HearsItsOwnSpellingOfTheNamespace(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		writer := dial(t, m, nil)
		for _, tenants := range [][2]string{{"", "public"}, {"public", ""}} {
			heard := name{Tenant: tenants[0], Group: "G", DataID: "in-" + tenants[1]}
			written := name{Tenant: tenants[1], Group: "G", DataID: heard.DataID}
			c := dial(t, m, nil)
			expect(t, "changed at first", len(c.ListenConfigs(heard.Holding(""))), 0)
			writer.PublishConfig(written, "v1", nil)
			expect(t, "pushed", c.ConfigChanged(), heard)
			expect(t, "changed", fmt.Sprint(c.ListenConfigs(heard.Holding(""))), fmt.Sprint([]name{heard}))
			expect(t, "content", c.QueryConfig(heard), "v1")
			expect(t, "changed at last", len(c.ListenConfigs(heard.Holding("v1"))), 0)
		}
	})
}

// A difference between the content that is served and the checksum that is compared is an endless loop.
func TestContent_IsServedAsItIsCompared(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := dial(t, start(t, 1, nil).Leader(), nil)
		for sent, want := range map[string]string{
			`\ufeff a\r\n\u0000\n`: "\ufeff a\r\n\x00\n",
			`a\ud83db\ude00`:       "a\ufffdb\ufffd",
			`\ud83d\ude00<&>`:      "😀<&>",
			"a\xffb":               "a\ufffdb",
		} {
			c.OK(publish, `{"tenant":"dev","group":"SHOP","dataId":"shop.yaml","content":"`+sent+`"}`)
			expect(t, "content", c.QueryConfig(shop), want)
			expect(t, "changed", len(c.ListenConfigs(shop.Holding(want))), 0)
		}
	})
}

func TestPublish_Attributes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		c := dial(t, m, nil)
		c.PublishConfig(shop, "v1", object{"type": "yaml", "appName": "shop", "config_tags": "a,b", "desc": "d",
			"use": "u", "effect": "e", "schema": "s", "src_user": "ann", "changeMessage": "a larger pool"})
		first := stored(m, shop).Formal
		expect(t, "attributes", first.Attributes, config.Attributes{Type: "yaml", AppName: "shop", Tags: "a,b", Desc: "d", Use: "u", Effect: "e", Schema: "s"})
		expect(t, "author", first.Author.User+" "+first.Author.Addr, "ann 127.0.0.1")
		expect(t, "reason", first.Reason, "a larger pool")

		// The C# SDK sends null for what it does not set.
		c.PublishConfig(shop, "v2", object{"type": nil, "appName": nil, "tag": nil, "betaIps": nil})
		expect(t, "omitted", stored(m, shop).Formal.Value, config.Value{Content: "v2", Attributes: config.Attributes{Type: "text", AppName: "shop", Tags: "a,b"}})

		// The Go SDK sends empty texts.
		c.PublishConfig(shop, "v3", object{"type": "", "appName": "", "config_tags": "", "tag": "", "betaIps": ""})
		expect(t, "empty", stored(m, shop).Formal.Value, config.Value{Content: "v3", Attributes: config.Attributes{Type: "text"}})
	})
}

func TestGray_ReadsAndListensAgree(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		writer := dial(t, m, nil)
		writer.PublishConfig(shop, "formal", nil)
		plain := dial(t, m, object{"zone": "a", "app_tier": "web"})
		tagged := dial(t, m, object{"Vipserver-Tag": "blue"})
		labelled := dial(t, m, object{"app_zone": "a", "app_tier": "web"})
		holds := map[*grpcclient.Client]string{plain: "formal", tagged: "formal", labelled: "formal"}
		settle := func(changes map[*grpcclient.Client]string) {
			t.Helper()
			for c := range changes {
				expect(t, "pushed", c.ConfigChanged(), shop)
			}
			maps.Copy(holds, changes)
			for c, want := range holds {
				expect(t, "content", c.QueryConfig(shop), want)
				expect(t, "changed", len(c.ListenConfigs(shop.Holding(want))), 0)
			}
		}
		settle(nil)
		writer.PublishConfig(shop, "by tag", object{"tag": "blue"})
		settle(map[*grpcclient.Client]string{tagged: "by tag"})
		got := plain.OK(query, shop.With(object{"tag": "blue"}))
		expect(t, "content and tag of a query with a tag", fmt.Sprint(got["content"], " ", got["tag"]), "by tag <nil>")
		writer.PublishConfig(shop, "by labels", object{"grayName": "canary", "grayRuleExp": "zone=a && tier=web"})
		settle(map[*grpcclient.Client]string{labelled: "by labels"})
		writer.PublishConfig(shop, "claimed", object{"betaIps": "10.1.2.3"}) // what these clients say their address is
		expect(t, "content for the claimed address", plain.QueryConfig(shop), "claimed")
		writer.PublishConfig(shop, "others", object{"betaIps": "10.1.2.4"})
		expect(t, "content for another address", plain.QueryConfig(shop), "formal")
		writer.OK(remove, shop.With(object{"tag": "blue"}))
		settle(map[*grpcclient.Client]string{tagged: "formal"})
	})
}

func TestLimits_AreNamedAndStoreNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		c := dial(t, m, nil)
		const secret = "hunter2"
		for want, body := range map[string]any{
			"limit of 2097152":                shop.With(object{"content": secret + strings.Repeat("x", config.MaxContent)}),
			"must not be blank":               shop.With(object{"content": " \n"}),
			"should not exceed 256":           name{Group: "G", DataID: strings.Repeat("x", 257)}.With(object{"content": secret}),
			"content has the wrong JSON type": shop.With(object{"content": object{"password": secret}}),
			"JSON at line 1, column 19":       `{"content":"` + secret,
			"grayName":                        shop.With(object{"content": secret, "additionMap": object{"grayRuleExp": "a=b"}}),
		} {
			code, got := c.Code(publish, body)
			if text := got["message"].(string); code != 400 || !strings.Contains(text, want) || strings.Contains(text, secret) {
				t.Errorf("want 400 with %q, got %d %q", want, code, text)
			}
		}
		expect(t, "stored", m.Node.State().Configs().Len(), 0)
	})
}

func TestLimits_OnlyAPublishExceeds10MiB(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := dial(t, start(t, 1, nil).Leader(), nil)
		content := strings.Repeat("<", config.MaxContent) // encoding/json, and so the Go SDK, writes six bytes for each
		c.OK(publish, `{"tenant":"dev","group":"SHOP","dataId":"shop.yaml","content":"`+strings.Repeat(`\u003c`, config.MaxContent)+`"}`)
		expect(t, "content", c.QueryConfig(shop), content)
		padded := "{}" + strings.Repeat(" ", 10<<20)
		for _, kind := range []string{"ServiceListRequest", query} {
			if code, got := c.Code(kind, padded); code != 400 || !strings.Contains(got["message"].(string), "larger than the limit") {
				t.Errorf("%s: %v", kind, got)
			}
		}
	})
}
