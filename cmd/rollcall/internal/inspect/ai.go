package inspect

import (
	"bytes"
	"context"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newAI() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "ai [NAME]",
		GroupID: cli.GroupInspect,
		Short:   "List MCP servers and agents, or show the versions, tools and endpoints of one",
		Long: `LIVE counts the endpoints of the latest version that are healthy and enabled, without those
of weight 0 while another is available. A stdio server and an agent that is registered by URL need none.`,
		Example: "  rollcall ai\n  rollcall ai weather -n prod\n  rollcall ai weather --version 1.0.0 -o json",
		ValidArgsFunction: cli.Positional(cli.Complete(func(ctx context.Context, s *cli.Session, _ []string, typed string) ([]string, error) {
			return cli.Names(ctx, s, "ai", api.Query("namespace", namespaceOf(s), "q", typed), func(e apiv1.AIEntry) string { return e.Name })
		})),
	})
	f := cmd.Flags()
	f.StringP("namespace", "n", "", "namespace `id`; default: the context's, or public ("+cli.EnvNamespace+")")
	kind := f.String("kind", "", "only this `kind`: mcp or agent")
	version := f.String("version", "", "show this `version` instead of the latest")
	showSecrets := f.Bool("show-secrets", false, "do not mask what looks like a credential, in any format")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	cli.CompleteFlag(cmd, "kind", cli.Words(apiv1.AIServer, apiv1.AIAgent))
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		namespace := namespaceOf(s)
		if len(args) == 0 && f.Changed("version") {
			return cli.Usagef("--version needs the NAME of an MCP server or agent")
		}
		if err := s.NoteNamespaceNames(ctx, namespace); err != nil {
			return err
		}
		if len(args) == 0 {
			return aiListing(namespace, *kind).Fetch(ctx, s, "ai", api.Query("namespace", namespace, "kind", *kind))
		}
		var d apiv1.AIDetail
		query := api.Query("namespace", namespace, "kind", *kind, "name", args[0], "version", *version, "showSecrets", strconv.FormatBool(*showSecrets))
		if err := s.API.Get(ctx, api.Path("ai", "entry"), query, &d); err != nil {
			return err
		}
		if d.Masked {
			defer s.Note("Values that look like secrets are masked as %s; --show-secrets prints them.", secrets.Mask)
		}
		return s.Print(d, func(t *output.Text) { renderAI(t, d) })
	})
}

func aiListing(namespace, kind string) cli.Listing[apiv1.AIEntry] {
	what := map[string]string{"": "MCP servers or agents", apiv1.AIServer: "MCP servers", apiv1.AIAgent: "agents"}[kind]
	return cli.Listing[apiv1.AIEntry]{
		Header: []any{"KIND", "NAME", "VERSION", "PROTOCOL", "LIVE", "DESCRIPTION"},
		Name:   func(e apiv1.AIEntry) string { return e.Name },
		Row: func(e apiv1.AIEntry) []any {
			return []any{e.Kind, e.Name, e.Version, e.Protocol, liveCell(e), beginning(e.Description)}
		},
		Empty: "No " + what + " found in namespace " + namespace + ". To register one, give its Nacos 3 client the address of this cluster; docs/ai.md has an example.",
	}
}

func liveCell(e apiv1.AIEntry) string {
	var words []string
	if e.Live != nil {
		words = append(words, strconv.Itoa(*e.Live))
	}
	if e.Disabled {
		words = append(words, "(disabled)")
	}
	if e.Damaged {
		words = append(words, "(damaged)")
	}
	return strings.Join(words, " ")
}

// beginning is as much of a description as fits a row.
func beginning(text string) string {
	const width = 60
	runes := []rune(strings.Join(strings.Fields(text), " "))
	if len(runes) > width {
		runes = append(runes[:width], '…')
	}
	return string(runes)
}

func renderAI(t *output.Text, d apiv1.AIDetail) {
	noun, tools := "MCP server:", "Tools"
	if d.Kind == apiv1.AIAgent {
		noun, tools = "Agent:", "Skills"
	}
	t.Name(d.Name)
	t.Row(noun, d.Name)
	t.Row("Namespace:", d.Namespace)
	t.Row("Version:", d.Version)
	t.Row("Protocol:", d.Protocol)
	t.Row("Live endpoints:", liveCell(d.AIEntry))
	if d.Description != "" {
		t.Line("Description:")
		renderProse(t, "  ", d.Description)
	}
	t.Line("")
	t.Row("VERSION", "LATEST", "RELEASED")
	for _, v := range d.Versions {
		t.Row(v.Version, v.Latest, v.Released)
	}
	if len(d.Endpoints) > 0 {
		t.Line("")
		t.Row("ENDPOINT", "PROTOCOL", "SOURCE")
	}
	for _, e := range d.Endpoints {
		t.Row(e.Address, e.Protocol, e.Source)
	}
	t.Line("")
	t.Line("%s: %d", tools, len(d.Tools))
	for _, tool := range d.Tools {
		t.Line("  %s", output.Cell(tool.Name))
		renderProse(t, "    ", tool.Description)
		renderMembers(t, "    ", tool.Definition)
	}
	t.Line("")
	t.Line("Specification:")
	renderMembers(t, "  ", d.Specification)
}

// renderProse marks each line, so that none can pose as the command's own.
func renderProse(t *output.Text, indent, text string) {
	for line := range strings.Lines(strings.TrimSpace(text)) {
		t.Line("%s%s", indent, strings.TrimRight("| "+line, " \r\n"))
	}
}

// unescapeHTML undoes what the API's encoder does to a schema or URL.
var unescapeHTML = strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")

// renderMembers gives each member of a JSON object one line.
func renderMembers(t *output.Text, indent string, object json.RawMessage) {
	members := json.NewDecoder(bytes.NewReader(object))
	for _, err := members.Token(); err == nil && members.More(); {
		var value json.RawMessage
		name, _ := members.Token() // Decode fails too
		if err = members.Decode(&value); err == nil {
			t.Line("%s%v: %s", indent, name, unescapeHTML.Replace(string(value)))
		}
	}
}
