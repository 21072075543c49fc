package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/diagnose"
)

var rewriteReference = flag.Bool("update-settings", false, "rewrite the table of docs/settings.md")

func TestSettings_AreInTheReference(t *testing.T) {
	const path, tableHead = "../../docs/settings.md", "|---|---|---|---|---|\n"
	var table strings.Builder
	newServe().Flags().VisitAll(func(f *pflag.Flag) {
		if !isSetting(f) {
			return
		}
		_, meaning := pflag.UnquoteUsage(f)
		value := strings.Trim(f.DefValue, "[]")
		if value != "" {
			value = "`" + value + "`"
		}
		equal := ""
		if diagnose.MustBeEqual(f.Name) {
			equal = "yes"
		}
		fmt.Fprintf(&table, "| `%s` | `%s` | %s | %s | %s |\n", f.Name, cli.EnvName(f.Name), value, equal, strings.ReplaceAll(meaning, "|", `\|`))
	})
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	intro, documented, _ := strings.Cut(string(page), tableHead)
	if *rewriteReference {
		if err := os.WriteFile(path, []byte(intro+tableHead+table.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if documented != table.String() {
		t.Error("docs/settings.md is out of date: go test ./cmd/rollcall -run InTheReference -update-settings")
	}
}

// mayDiffer are the settings that doctor does not compare with its list, by the reason.
var mayDiffer = map[string]string{
	"names the node or its machine": `node-id data-dir http-addr peer-addr push-addr advertise dns-addr debug-addr`,
	"counts only at a first start":  `bootstrap-expect log-store`,
	"has a check of its own":        `join await-import links links-file cluster-secret-file tls-ca-file tls-cert-file tls-key-file`,
	"goes with a compared setting":  `http-tls-key-file grpc-tls-key-file`,
	"the lowest value counts":       `max-feature-level`,
	"is only a label":               `oidc-name`,
	"fits the machine":              `max-connections push-budget request-memory state-budget subscription-memory audit-log-keep audit-log-size`,
	"changes only speed": `election-timeout health-scan-interval http-fast-path plain-sockets push-at-once
		snapshot-entries snapshot-interval trailing-logs`,
	"only observes the node": `log-format log-level trace-endpoint trace-sample`,
	"is how the node reaches another server": `backup-s3-addressing ldap-bind-dn ldap-bind-password-file ldap-ca-file
		ldap-rsa-key-exchange ldap-start-tls ldap-timeout oidc-ca-file oidc-client-secret-file`,
}

func TestSettings_EachMustBeEqualOrMayDiffer(t *testing.T) {
	var free []string
	for _, names := range mayDiffer {
		free = append(free, strings.Fields(names)...)
	}
	flags := newServe().Flags()
	for _, name := range free {
		if flags.Lookup(name) == nil {
			t.Errorf("mayDiffer has --%s, which is no flag", name)
		}
	}
	flags.VisitAll(func(f *pflag.Flag) {
		if isSetting(f) && diagnose.MustBeEqual(f.Name) == slices.Contains(free, f.Name) {
			t.Errorf("--%s must be in exactly one of mayDiffer and equalSettings of package diagnose", f.Name)
		}
	})
}
