package api

import (
	"cmp"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// TestScripts plays each file of testdata against a fresh node. A step is a line
// `USER METHOD TARGET [BODY]`, lines `+ Header: value`, and a line `= STATUS [JSON]` (see contains).
// $ETAG and $NEXT are those of the last answer that had one. Together the scripts must make every
// kind of change; TestEveryRoute_ChecksPermissions makes every read.
func TestScripts(t *testing.T) {
	served, all := map[string]bool{}, true
	for _, file := range must(filepath.Glob("testdata/*.txt")) {
		played := false
		// A change that timed out on a stalled machine cannot be repeated, so the script starts over.
		for attempt, again := 1, true; again; attempt++ {
			again = false
			t.Run(filepath.Base(file), func(t *testing.T) {
				c := withAccounts(t)
				c.served = served
				if played = play(c, file); !played && attempt == 5 {
					t.Fatal("the node was unavailable in every attempt")
				}
				again = !played
				checkNoSecretAudited(c)
			})
		}
		all = all && played
	}
	for _, op := range operations() {
		if all && op.method != "GET" && !served[op.String()] && !needsCluster(op) {
			t.Errorf("no script in testdata gets a 200 from %s", op)
		}
	}
}

func play(c *client, file string) (finished bool) {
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
			if transient(a) {
				c.t.Logf("%s:%d: %v", file, i+1, a)
				return false
			}
			if status, want, _ := strings.Cut(rest, " "); !answers(a, must(strconv.Atoi(status)), want) {
				c.t.Errorf("%s:%d: %v\n got %d %swant %s", file, i+1, step, a.Status, a.Body, rest)
			}
			vars["ETAG"] = cmp.Or(a.Header.Get("ETag"), vars["ETAG"])
			if strings.Contains(a.Body, `"secret":"`) {
				c.tokens["token"] = decode[apiv1.NewAPIToken](a).Secret
			}
			if strings.Contains(a.Body, `"next":"`) {
				vars["NEXT"] = decode[apiv1.Feed[any]](a).Next
			}
		default:
			parts := append(strings.SplitN(rest, " ", 3), "")
			step = call{user: first, method: parts[0], target: parts[1], body: parts[2]}
		}
	}
	return true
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
