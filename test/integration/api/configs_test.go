package api

import (
	"archive/zip"
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// pack makes a zip of names, each followed by its content.
func pack(files ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		must(must(z.Create(files[i])).Write([]byte(files[i+1])))
	}
	must(0, z.Close())
	return b.String()
}

func TestNativeImport(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := withAccounts(t)
		upload := func(user, query, file string) call {
			return call{user, "POST", "/configs/import?" + query, file, []string{"Content-Type: application/octet-stream"}}
		}
		read := func(target string) call { return call{user: "admin", method: "GET", target: target} }
		c.await(read("/configs"), 200, `{"total":0}`)
		file := pack("G/a.yaml", "a: 1\r\n", "G/cipher-b", "x", "loose.txt", "x")

		c.await(upload("bob", "", file), 403, "")
		c.await(upload("admin", "dryRun=true", file), 200,
			`{"entries":1,"items":[{"name":"G/a.yaml","outcome":"created"},{"outcome":"skipped"},{"name":"loose.txt","outcome":"skipped"}]}`)
		if a := c.await(upload("admin", "", "a: 1"), 400, ""); !strings.Contains(a.Body, "not a zip") {
			t.Errorf("a text file: %s", a.Body)
		}
		c.await(read("/configs"), 200, `{"total":0}`)

		c.await(upload("admin", "", file), 200, "")
		exported := c.await(read("/configs/export"), 200, "").Body
		c.await(upload("admin", "", exported), 200, `{"entries":0,"items":[{"outcome":"unchanged"}]}`)
		c.await(upload("admin", "namespace=dev", exported), 200, `{"entries":1}`)
		c.await(read("/config?namespace=dev&group=G&dataId=a.yaml"), 200, `{"content":"a: 1\r\n","version":{"type":"yaml"}}`)

		changed := pack("G/a.yaml", "a: [")
		c.await(upload("admin", "", changed), 200, `{"items":[{"outcome":"skipped"}]}`)
		c.await(upload("admin", "overwrite=true&force=true", changed), 200, `{"items":[{"outcome":"updated"}]}`)
		c.await(read("/config?group=G&dataId=a.yaml"), 200, `{"content":"a: ["}`)

		// What cannot be taken is named, and the rest is stored.
		mixed := pack("M/a.yaml", "a: 1", "M/b.xml", "<a>", "M/c.xml", "<c>")
		c.await(upload("admin", "forceFile=M/c.xml&show=M/a.yaml", mixed), 200,
			`{"items":[{"outcome":"created","content":"a: 1"},{"outcome":"skipped","step":{"error":{"code":"syntax","line":1}}},{"outcome":"created","content":null}]}`)
		c.await(read("/configs?group=M"), 200, `{"total":2}`)
		c.await(upload("admin", "namespace=DEV", mixed), 409, `{"error":{"field":"allow"}}`)
		c.await(upload("admin", "namespace=DEV&allow=similar-namespace", mixed), 200, `{"namespace":{"id":"DEV","new":true,"similarTo":"dev"}}`)

		tagged := pack("T/a", "x", ".metadata.yml", "metadata:\n- {group: T, dataId: a, configTags: '1,2,3,4,5,6,7'}\n- {dataId: b}")
		c.await(upload("admin", "", tagged), 200, `{"items":[{"outcome":"created","step":{"warnings":[{"code":"note"}]}},{"outcome":"skipped","name":".metadata.yml, line 3"}]}`)

		// Nothing is stored over a change that was made after the plan.
		planned := pack("M/a.yaml", "a: 2")
		asOf := fmt.Sprint("overwrite=true&asOf=", decode[apiv1.ConfigImport](c.await(upload("admin", "overwrite=true&dryRun=true", planned), 200, "")).AsOf)
		c.await(upload("admin", asOf, pack("M/a.yaml", "a: by hand")), 200, "")
		c.await(upload("admin", asOf, planned), 412, "")
		c.await(read("/config?group=M&dataId=a.yaml"), 200, `{"content":"a: by hand"}`)

		var large []string
		for i := range 6 {
			large = append(large, fmt.Sprint("L/", i), strings.Repeat("x", 900<<10))
		}
		c.await(upload("admin", "dryRun=true", pack(large[:10]...)), 200, `{"entries":1}`)
		c.await(upload("admin", "", pack(large...)), 200, `{"entries":6}`)
		c.await(read("/configs?group=L"), 200, `{"total":6}`)
	})
}
