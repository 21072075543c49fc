package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

var rewriteReference = flag.Bool("update-settings", false, "rewrite the table of docs/settings.md")

func TestSettings_AreInTheReference(t *testing.T) {
	const path, tableHead = "../../docs/settings.md", "|---|---|---|---|\n"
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
		fmt.Fprintf(&table, "| `%s` | `%s` | %s | %s |\n", f.Name, cli.EnvName(f.Name), value, strings.ReplaceAll(meaning, "|", `\|`))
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
