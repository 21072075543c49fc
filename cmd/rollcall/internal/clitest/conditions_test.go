package clitest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// overtaken runs a line, and a colleague's between its reads and its first write.
func overtaken(d *firstDay, line, colleague string) clitest.Result {
	var writing atomic.Bool
	changed := make(chan struct{})
	slow := inFrontOf(d.T, d.Members()[0].HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
		if r.Method == http.MethodPut || r.Method == http.MethodDelete {
			writing.Store(true)
			<-changed
		}
		response := pass()
		return response.Code, response.Body.String()
	})
	job := d.Start(line + slow)
	wait.Until(d.T, "the write of "+line, writing.Load, func() string { return fmt.Sprintf("%+v", job.Interrupt()) })
	d.Must(colleague)
	close(changed)
	return job.Wait()
}

func TestConditions_NoCommandUndoesAChangeThatItHasNotRead(t *testing.T) {
	const apply = "apply -f - --yes"
	check := filepath.Join(t.TempDir(), "check.yaml")
	const theirCheck = "apiVersion: rollcall/v1\nservices: [{service: g, clusters: [{name: DEFAULT, checker: {type: HTTP, path: /theirs}}]}]"
	if err := os.WriteFile(check, []byte(theirCheck), 0o600); err != nil {
		t.Fatal(err)
	}
	cases := []struct {
		before, line, file, colleague string
		code                          int
		read, want                    string
	}{
		{"services set a", "services set a -m mine=1", "", "services set a --threshold 0.6", cli.ExitOK, "service a", `threshold: +0.6\s+Metadata: +mine=1`},
		{"", "services set b -m mine=1", "", "services set b -m theirs=1", cli.ExitOK, "service b", `mine=1.*theirs=1`},
		{"namespaces set c", "namespaces set c --name Mine", "", "namespaces set c --description theirs", cli.ExitOK, "namespaces", `Mine .* theirs`},
		{"", "namespaces create d --name Mine", "", "namespaces create d --name Theirs", cli.ExitFailure, "namespaces", `d +Theirs`},
		{"", "namespaces set c --fallback d --yes", "", "namespaces set c --fallback public --yes", cli.ExitFailure, "namespaces", `public \(`},
		{"namespaces set e", "namespaces delete e", "", "namespaces set e --name Kept", cli.ExitFailure, "namespaces", `e +Kept`},
		{"register pay 127.1.0.1:80" + withoutBeats, "drain --inside 127.1.0.0/24 --reason mine --yes", "", "drain --inside 127.1.0.0/24 --reason theirs --yes", cli.ExitFailure, "export", `reason: theirs`},
		{"register ship 127.2.0.1:80" + withoutBeats, "drain --inside 127.2.0.0/24 --reason job --yes", "", "drain --inside 127.2.0.0/24 --reason job --yes", cli.ExitOK, "export", `reason: job`},
		{"", apply, "namespaces: [{id: f, name: Mine}]", "namespaces set f --name Theirs", cli.ExitFailure, "namespaces", `f +Theirs`},
		{"", apply, "services: [{service: a, protectThreshold: 0.1}]", "services set a --threshold 0.7", cli.ExitFailure, "service a", `threshold: +0.7`},
		{"", apply, "services: [{service: b, minInstances: 0, metadata: {mine: '1', theirs: '1'}}]", "services set b --min-instances 4", cli.ExitFailure, "service b", `Minimum: +4`},
		{"services set g", apply, "services: [{service: g, clusters: [{name: DEFAULT, checker: {type: NONE}}]}]", "apply --yes -f " + check, cli.ExitFailure, "export", `path: "/theirs"`},
		{"", apply, "quotas: [{namespace: f, services: 5}]", "quotas set f --instances 77", cli.ExitFailure, "export", `instances: 77`},
	}
	for name, level := range map[string]uint32{"in Apply": 0, "on the node": command.MinServingLevel} {
		t.Run(name, func(t *testing.T) {
			onFirstDay(t, func(o *server.Options) { o.MaxFeatureLevel = level }, func(d *firstDay) {
				for _, c := range cases {
					if c.before != "" {
						d.Must(c.before)
					}
					d.Stdin = "apiVersion: rollcall/v1\n" + c.file
					if r := overtaken(d, c.line, c.colleague); r.Code != c.code {
						d.T.Errorf("%s %s: %+v", c.line, c.file, r)
					}
					d.says(c.read, cli.ExitOK, c.want)
				}
			})
		})
	}
}

func TestConditions_CreateLeavesAnotherNamespaceAlone(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.Must("namespaces create shop --name Shop")
		d.says("namespaces create shop --name Shop", cli.ExitOK, "no change")
		d.Fails("namespaces create shop --name Other", cli.ExitFailure, "exists already")
		d.Fails("namespaces create shop --description other --fallback public --yes", cli.ExitFailure, "exists already")
		d.neverSays("namespaces", "ther")
	})
}

func TestConditions_AreLeftOutForANodeThatTakesNone(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		older := inFrontOf(d.T, d.Members()[0].HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			if r.Header.Get("If-Match") != "" && strings.HasSuffix(r.URL.Path, "/namespace") {
				return http.StatusBadRequest, `{"error":{"code":"invalid","field":"If-Match","message":"this route takes no condition"}}`
			}
			response := pass()
			return response.Code, response.Body.String()
		})
		d.Must("namespaces create shop --name Shop" + older)
		d.says("namespaces", cli.ExitOK, "shop +Shop")
	})
}
