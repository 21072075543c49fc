package manifest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/admin"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const header = "apiVersion: rollcall/v1\n"

func TestQuotas(t *testing.T) {
	withAdmin := func() []*cobra.Command { return slices.Concat(commands(), admin.Commands()) }
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, withAdmin, nil)
		s.Mask(`([Aa]pplied"?:? )(\d+)`, "${1}#${2}")
		run := func(line, file string) {
			s.Stdin = header + file
			s.Record(line+" <<< "+strings.ReplaceAll(file, "\n", "; "), s.Exec(line))
		}
		s.Until("quotas set shop --services 1 --bytes 1000000", clitest.Succeeds) // the feature level rises after the start
		s.Must("quotas set other --bytes 64MiB")
		s.Must("namespaces set other")
		s.Run("export", "export -n shop -o json")
		s.Stdin = s.Must("export")
		s.Must("diff -f - --prune")

		// The services fit only between the looser and the tighter limits.
		const services = "services: [{service: a}, {service: b}]\n"
		run("apply -f - -n shop --prune", services+"quotas: [{services: 2, bytes: 1}]")
		run("diff -f - -n shop --prune", services+"quotas: [{services: 2, bytes: 1B}]")
		run("apply -f - --prune --yes", "namespaces: []")
		run("apply -f - --dry-run", "quotas: [{namespace: shop}, {namespace: none}, {namespace: new, instances: 5}]")
		run("apply -f -", "quotas: []")
		run("apply -f - -n shop --prune --yes", "quotas: []")
		s.Run("export -n shop", "export -n other")
		s.Golden("quotas")

		s.Must("quotas set kept --config-bytes 1MiB")
		if got := s.Must("export -n kept"); !strings.Contains(got, `configBytes: "1MiB"`) {
			s.T.Errorf("the export is:\n%s", got)
		}
		for _, limits := range []string{"configBytes: 2MiB", "services: 1"} {
			s.Stdin = header + "quotas: [{" + limits + "}]"
			s.Must("apply -f - -n kept")
			s.Stdin = header + "quotas: [{" + limits + "}]"
			s.Must("diff -f - -n kept")
		}
	})
}

func TestQuotas_BadEntriesAreRefusedBeforeAnyRequest(t *testing.T) {
	s := clitest.New(t, Commands)
	for entries, says := range map[string]string{
		"{instances: 1}":                    "line 2: quotas[0]: namespace is missing",
		"{namespace: a, instances: -1}":     "instances",
		"{namespace: a, bytes: much}":       `bytes "much": must be a size`,
		`{namespace: a, bytes: "1,5GiB"}`:   "must be a size",
		"{namespace: a, bytes: 2PiB}":       "must be from 0",
		"{namespace: a}, {namespace: a}":    "quota a is listed twice",
		"{namespace: a, configurations: 1}": "unknown field",
	} {
		s.Stdin = header + "quotas: [" + entries + "]"
		s.Fails("apply -f - --addr 127.0.0.1:1", cli.ExitUsage, says)
	}
	s.Stdin = header + "quotas: [{namespace: a}]"
	s.Fails("apply -f - -n b --addr 127.0.0.1:1", cli.ExitUsage, "outside --namespace b")
}

// readOnlyNode holds nothing but quotas, for a caller who is no administrator.
func readOnlyNode(t *testing.T, quotas string) (addrFlag string) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch route := strings.TrimPrefix(r.URL.Path, "/api/v1/"); {
		case r.Method != http.MethodGet:
			t.Errorf("%s %s", r.Method, r.URL)
		case route == "whoami":
			fmt.Fprint(w, `{"auth":true,"user":"ann"}`)
		case route == "quotas":
			fmt.Fprintf(w, `{"items":%s}`, quotas)
		default:
			fmt.Fprint(w, `{"items":[]}`)
		}
	}))
	t.Cleanup(node.Close)
	return " -n shop --addr " + node.URL
}

func TestQuotas_WithoutThePermission(t *testing.T) {
	s, reader := clitest.New(t, Commands), readOnlyNode(t, `[{"namespace":"shop","quota":{"services":3}}]`)
	if s.Stdin = s.Must("export" + reader); !strings.Contains(s.Stdin, "services: 3") {
		t.Errorf("the export lacks the quota that the caller may read:\n%s", s.Stdin)
	}
	s.Must("apply -f - --prune" + reader)
	s.Stdin = header + "services: [{service: a}]\nquotas: [{services: 2}]"
	s.Fails("apply -f -"+reader, cli.ExitDenied, "only an administrator")
	if export := s.Must("export" + readOnlyNode(t, "[]")); strings.Contains(export, "quotas") {
		t.Errorf("pruning by this export would delete a quota that the caller cannot see:\n%s", export)
	}
}
