package api

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var tagField = regexp.MustCompile(`"tag":(\d+)`)

// TestScripts plays each file of testdata against a fresh node. A step is a line
// `USER METHOD TARGET [BODY]`, lines `+ Header: value`, and a line `= STATUS [JSON]` (see contains in harness_test.go).
// The users are admin, and alice and bob, who have no roles.
// $ETAG, $TAG, $NEXT, $DRAFT and $KEY are those of the last answer that had one. Together the scripts must make every
// kind of change; TestEveryRoute_ChecksPermissions makes every read.
func TestScripts(t *testing.T) {
	files, played := must(filepath.Glob("testdata/*.txt")), 0
	served := map[string]bool{}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				var links []link.Link
				if filepath.Base(file) == "link.txt" {
					links = append(links, exampleLink)
				}
				c := withAccounts(t, links...)
				c.served = served
				play(c, file)
				checkNoSecretAudited(c)
				played++
			})
		})
	}
	for _, op := range operations() {
		if played == len(files) && op.method != "GET" && !served[op.String()] && !needsCluster(op) {
			t.Errorf("no script in testdata gets a 200 from %s", op)
		}
	}
}

func play(c *client, file string) {
	var step call
	vars := map[string]string{}
	for i, line := range strings.Split(string(must(os.ReadFile(file))), "\n") {
		first, rest, _ := strings.Cut(os.Expand(line, func(name string) string { return vars[name] }), " ")
		switch first {
		case "", "#":
		case "+":
			step.headers = append(step.headers, rest)
		case "=":
			a := c.send(step)
			if status, want, _ := strings.Cut(rest, " "); !answers(a, must(strconv.Atoi(status)), want) {
				c.t.Errorf("%s:%d: %v\n got %d %swant %s", file, i+1, step, a.Status, a.Body, rest)
			}
			vars["ETAG"] = cmp.Or(a.Header.Get("ETag"), vars["ETAG"])
			if tags := tagField.FindAllStringSubmatch(a.Body, -1); tags != nil {
				vars["TAG"] = tags[len(tags)-1][1]
			}
			if strings.Contains(a.Body, `"secret":"`) {
				c.tokens["token"] = decode[apiv1.NewAPIToken](a).Secret
			}
			if strings.Contains(a.Body, `"draft":{`) {
				vars["DRAFT"] = strconv.FormatUint(decode[apiv1.ConfigDraftResult](a).Draft.ID, 10)
			}
			if step.target == "/signing-key" && step.user == "admin" {
				vars["KEY"] = decode[apiv1.SigningKey](a).Fingerprint
			}
			if strings.Contains(a.Body, `"next":"`) {
				vars["NEXT"] = decode[apiv1.Feed[any]](a).Next
			}
		default:
			parts := append(strings.SplitN(rest, " ", 3), "")
			step = call{user: first, method: parts[0], target: parts[1], body: parts[2]}
		}
	}
}

// checkNoSecretAudited relies on every secret in the scripts holding "s3cr3t".
func checkNoSecretAudited(c *client) {
	var log []byte
	for _, file := range must(filepath.Glob(filepath.Join(c.node.Dir, "audit", "*"))) {
		log = append(log, must(os.ReadFile(file))...)
	}
	for _, secret := range []string{"s3cr3t", "$2a$", "rct_", c.tokens["admin"], c.tokens["alice"]} {
		if strings.Contains(string(log), secret) {
			c.t.Errorf("the audit log holds %s:\n%s", secret, log)
		}
	}
}
