package configs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
)

func TestHTTP_HistoryAndBatches(t *testing.T) {
	scenarios(t, oneNode, map[string]func(client){
		"an entry has what a rollback needs":         rollBack,
		"the newest content is in the history":       bothSides,
		"an entry of another key":                    otherKeysEntry,
		"a busy key pushes out only its own history": historyIsBoundedPerKey,
		"searches":                                   searches,
		"export by a pattern and by ids":             exports,
		"an export can be imported":                  exportThenImport,
		"types follow file extensions":               importTypes,
		"an import keeps what the zip does not have": importKeeps,
		"an import stores tags and infers a type":    importTags,
		"no clear text gets an encrypted name":       importEncrypted,
		"policies":                                   policies,
		"a bad import stores nothing":                badImports,
		"clone":                                      clones,
		"namespaces count their configurations":      counts,
	})
}

// namespace makes one that is named as the client's group.
func (c client) namespace() string {
	c.do("POST", "/v1/console/namespaces", "namespaceName=n&customNamespaceId="+c.group).is(200, "true")
	return c.group
}

func rollBack(c client) {
	c.put("a&type=yaml&desc=d", "one")
	c.put("a&type=json", "two")
	nid := c.history("a").shows("pageItems.*.opType", "U I", "pageItems.0.content", "<nil>").at("pageItems.0.id")
	const attributes = `{"type":"yaml","c_desc":"d"}`
	c.get(v1History+c.key("a&nid="+nid)).shows("content", "one", "extInfo", attributes)
	for _, prefix := range []string{"/v2/cs", "/v3/admin/cs", "/v3/console/cs"} {
		c.get(prefix+"/history/list"+c.key("a&pageSize=1")).shows("data.pageItems.*.id", nid, "data.pagesAvailable", "2")
		c.get(prefix+"/history"+c.key("a&nid="+nid)).shows("data.content", "one", "data.extInfo", attributes)
		c.get(prefix+"/history/previous"+c.key("a&id="+c.id("a"))).shows("data.id", nid, "data.content", "one")
	}
}

func bothSides(c client) {
	c.put("a", "one")
	c.put("a", "two")
	detail := func() response {
		return c.get("/v2/cs/history/detail" + c.key("a&nid="+c.history("a").at("pageItems.0.id")))
	}
	detail().shows("data.opType", "U", "data.originalContent", "one", "data.updatedContent", "two")
	c.delete(v1+c.key("a")).is(200, "true")
	detail().shows("data.opType", "D", "data.originalContent", "two", "data.updatedContent", "<nil>")
}

func otherKeysEntry(c client) {
	c.put("a", "secret")
	c.get("/v2/cs/history"+c.key("b&nid="+c.history("a").at("pageItems.0.id"))).has(403, `"code":10001`)
	c.get(v1History+"/previous"+c.key("b&id="+c.id("a"))).has(403, "Please check dataId")
	c.get(v1History+c.key("a&nid=987654321")).is(200, "")
	c.get(v1History+c.key("a&nid=x")).has(400, "nid")
	c.history("a&pageNo=0").has(400, "must be greater than zero")
}

func historyIsBoundedPerKey(c client) {
	c.put("a", "one")
	c.put("a", "two")
	for i := range config.MaxHistory + 5 {
		c.put("b", fmt.Sprint(i))
	}
	oldest := c.history("b").shows("totalCount", "100").at("pageItems.99.id")
	c.get(v1History+c.key("b&nid="+oldest)).shows("content", "4")
	c.get(v1History+"/previous"+c.key("a&id="+c.id("a"))).shows("content", "one")
}

func searches(c client) {
	c.put("a_1.yml&type=yaml&appName=shop&config_tags=blue,red", "1")
	c.put("a-1.txt&config_tags=red", "2")
	c.put("b&tag=only-gray", "3")
	for params, want := range map[string]string{
		"": "a-1.txt a_1.yml", "dataId=a_*": "a_1.yml", "dataId=a": "", "types=text,json": "a-1.txt", "appName=shop": "a_1.yml",
		"config_tags=blue,red": "a-1.txt a_1.yml", "pageSize=1&pageNo=2": "a_1.yml", "pageSize=2147483647": "a-1.txt a_1.yml",
		"pageSize=2147483647&pageNo=2147483647": "", "search=accurate&dataId=a-1.txt": "a-1.txt",
	} {
		c.search(params).shows("pageItems.*.dataId", want)
	}
	c.search("search=accurate&dataId=a*").has(400, "Param 'dataId' is illegal")
	c.search("dataId="+strings.Repeat("*", 1025)).has(400, "over 1024")
	c.search("pageSize=0").has(400, "pageSize")
}

func exports(c client) {
	g1, g2 := c.in(c.group+"1"), c.in(c.group+"2")
	g1.put("a&appName=shop", "1")
	g2.put("..", "2")
	g1.put("a&tenant=dev", "3")
	for _, target := range []string{v1 + "?exportV2=true&group=", v3Admin + "/export?groupName=", v3Console + "/export2?groupName="} {
		c.get(target+c.group+"*").lists(g1.group+"/a", g2.group+"/%2E%2E", ".metadata.yml").header("Content-Type", "application/octet-stream")
	}
	c.get(v1+"?export=true&ids="+g1.id("a")+",987654321").lists(g1.group+"/a", ".meta.yml")
	c.get(v1+"?export=true&ids="+g1.id("a")+"&ids="+g1.id("a&tenant=dev")).has(400, "same name")
}

func exportThenImport(c client) {
	c.put("007&type=json&desc=yes:%0Ano&appName=shop", "\ufeff订\r\n")
	archive, namespace := c.get(v1+"?exportV2=true&group="+c.group).Body, c.namespace()
	c.upload(v1+"?import=true", archive, "namespace", namespace).shows("code", "200", "data.succCount", "1")
	c.read("007&show=all&tenant="+namespace).shows("content", "\ufeff订\r\n", "type", "json", "desc", "yes:\nno", "appName", "shop")
	for _, path := range []string{v3Admin, v3Console} {
		c.upload(path+"/import?policy=SKIP&namespaceId="+namespace, archive).shows("code", "0", "data.skipCount", "1")
	}
}

func importTypes(c client) {
	c.upload(v1+"?import=true", pack(c.group+"/a.yml", "a: 1", c.group+"/b.json", "{}", c.group+"/c", "x", "stray", "x")).
		shows("data.succCount", "3", "data.unrecognizedData.*.itemName", "stray")
	c.search("").shows("pageItems.*.type", "yaml json text")
}

func importKeeps(c client) {
	c.put("a&desc=d&appName=x&config_tags=blue&type=xml&encryptedDataKey=key", "sealed")
	c.upload(v1+"?import=true&policy=OVERWRITE", pack(c.group+"/a", "sealed")).shows("data.succCount", "1")
	c.read("a&show=all").shows("type", "xml", "encryptedDataKey", "key")
	c.upload(v1+"?import=true&policy=OVERWRITE", pack(c.group+"/a", "new", ".metadata.yml", "metadata: [{dataId: a, type: json, group: "+c.group+"}]"))
	c.read("a&show=all").shows("content", "new", "type", "json", "desc", "d", "appName", "x", "configTags", "blue", "encryptedDataKey", "")
}

func importTags(c client) {
	c.upload(v1+"?import=true", pack(c.group+"/a.yml", "a: 1", ".metadata.yml", "metadata: [{dataId: a.yml, configTags: 'pay,core', group: "+c.group+"}]"))
	c.read("a.yml&show=all").shows("type", "yaml", "configTags", "pay,core")
}

func importEncrypted(c client) {
	c.put("cipher-aes-a&encryptedDataKey=key", "sealed")
	archive := pack(c.group+"/cipher-aes-a", "clear", c.group+"/cipher-aes-b", "clear", c.group+"/c", "clear")
	for _, target := range []string{v1 + "?import=true&", v3Admin + "/import?"} {
		c.upload(target+"policy=OVERWRITE", archive).
			shows("data.succCount", "1", "data.skipCount", "2", "data.skipData.*.dataId", "cipher-aes-a cipher-aes-b").has(200, "does not encrypt")
	}
	c.clone("tenant=", c.id("c"), "cipher-aes-b").shows("data.succCount", "0", "data.skipData.*.dataId", "cipher-aes-b")
	c.lacks("cipher-aes-b")
	c.clone("tenant=", c.id("cipher-aes-a"), "cipher-aes-b").shows("data.succCount", "1")
	for _, dataID := range []string{"cipher-aes-a", "cipher-aes-b"} {
		c.read(dataID+"&show=all").shows("content", "sealed", "encryptedDataKey", "key")
	}
}

func policies(c client) {
	c.put("b", "old")
	archive := pack(c.group+"/a", "new", c.group+"/b", "new", c.group+"/c", "new")
	c.upload(v1+"?import=true", archive).shows("data.succCount", "1", "data.failData.*.dataId", "b", "data.skipData.*.dataId", "c")
	c.lacks("c")
	c.upload(v1+"?import=true&policy=SKIP", archive).shows("data.succCount", "1", "data.skipData.*.dataId", "a b")
	c.upload(v1+"?import=true&policy=MERGE", archive).has(400, "ABORT, SKIP or OVERWRITE")
	c.holds("b", "old")
	c.upload(v1+"?import=true&policy=OVERWRITE", archive).shows("data.succCount", "3", "data.skipData", "<missing>")
	c.holds("b", "new")
}

func badImports(c client) {
	const target = v1 + "?import=true"
	beside := func(name, content string) string { return pack(c.group+"/good", "x", name, content) }
	c.upload(target, beside("g/a b", "x")).has(400, `"g/a b"`)
	c.upload(target, beside("g/empty", "")).has(400, `"g/empty"`)
	c.upload(target, beside("g/large", strings.Repeat("x", config.MaxContent+1))).has(400, "more than 2097152 bytes")
	c.upload(target, beside(".meta.yml", "nonsense")).shows("code", "100002")
	c.upload(target, beside("g/a", "x")[:100]).shows("code", "100004")
	c.upload(target, "no zip").shows("code", "100005")
	c.do("POST", target, "").shows("code", "100005")
	c.upload(target+"&namespace=unknown", beside("g/a", "x")).shows("code", "100001")
	c.upload(v3Admin+"/import?namespaceId=unknown", beside("g/a", "x")).shows("code", "22001")
	c.lacks("good")
}

func clones(c client) {
	c.put("a&type=json&desc=d&appName=x&config_tags=blue&encryptedDataKey=key", "new")
	c.put("taken", "old")
	id, namespace := c.id("a"), c.namespace()
	c.clone("tenant="+namespace, id, "").shows("data.succCount", "1")
	c.read("a&show=all&tenant="+namespace).shows("content", "new", "type", "json", "desc", "d", "encryptedDataKey", "key", "configTags", "<nil>")
	c.clone("tenant=", id, "taken").shows("data.succCount", "0", "data.failData.*.dataId", "taken")
	c.holds("taken", "old")
	c.clone("tenant=", id, "a/b").has(400, "dataId")
	c.clone("tenant=", "987654321", "b").shows("code", "100005")
	c.clone("tenant=unknown", id, "b").shows("code", "100001")
	c = c.with(asJSON)
	c.do("POST", v1+"?clone=true&tenant=", "[]").shows("code", "100006")
	c.do("POST", v1+"?clone=true&tenant=", "[{").has(400, "list of objects")
	c.do("POST", v3Admin+"/clone?namespaceId=", `[{"configId":`+id+`,"targetDataId":"b"}]`).shows("data.succCount", "1")
	c.do("POST", v3Console+"/clone?targetNamespaceId=public", `[{"cfgId":"`+id+`","dataId":"c"}]`).shows("data.succCount", "1")
	c.delete(v3Admin+"/batch?ids="+id+",987654321").shows("data", "true")
	c.delete(v3Console+"/batchDelete?ids="+c.id("taken")).shows("data", "true")
	c.search("").shows("pageItems.*.dataId", "b c")
}

func counts(c client) {
	namespace := c.namespace()
	c.put("a&tenant="+namespace, "1")
	c.put("b&tenant="+namespace, "1")
	c.get("/v1/console/namespaces?show=all&namespaceId="+namespace).shows("configCount", "2")
	c.get(v1History+"/configs?tenant="+namespace).shows("*.dataId", "a b", "0.content", "<nil>")
	for path, configs := range map[string]string{"/v2/console/namespace": "/v2/cs", "/v3/admin/core/namespace": "/v3/admin/cs"} {
		c.get(path+"?namespaceId="+namespace).shows("data.configCount", "2")
		c.get(path+"/list").has(200, `"configCount":2`)
		c.get(configs+"/history/configs?namespaceId="+namespace).shows("data.*.dataId", "a b")
	}
}
