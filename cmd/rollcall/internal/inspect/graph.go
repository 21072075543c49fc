package inspect

import (
	"fmt"
	"io"
	"strings"
	"unicode"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// graphFormats write a graph. Names come from clients, so each format quotes all that it could read as syntax.
var graphFormats = map[string]func(io.Writer, *apiv1.Graph){"mermaid": writeMermaid, "dot": writeDOT}

var problemColors = map[string]string{
	apiv1.ProblemDown: "#ffa8a8", apiv1.ProblemMisdirected: "#ffc078", apiv1.ProblemDegraded: "#ffe066", apiv1.ProblemBehind: "#ffe066",
}

func nodeLabel(n apiv1.GraphNode) string {
	label := output.Escape(n.Name)
	if n.Kind == apiv1.NodeMore {
		label = fmt.Sprint(n.Count, " more")
	}
	if n.Problem != "" {
		label += " (" + n.Problem + ")"
	}
	return label
}

func writeMermaid(w io.Writer, g *apiv1.Graph) {
	fmt.Fprintf(w, "flowchart LR\n  %%%% %s\n", notCalls)
	for _, n := range g.Nodes {
		shape := `  %s["%s"]`
		if n.Kind == apiv1.NodeService {
			shape = `  %s(["%s"])`
		}
		fmt.Fprintf(w, shape+"\n", n.ID, mermaidText(nodeLabel(n)))
		if color := problemColors[n.Problem]; color != "" {
			fmt.Fprintf(w, "  style %s fill:%s,color:#000\n", n.ID, color)
		}
	}
	for _, e := range g.Edges {
		fmt.Fprintf(w, "  %s --> %s\n", e.From, e.To)
	}
}

// mermaidText leaves only letters, digits and a few signs as they are, since Mermaid reads HTML, Markdown and directives in a label.
func mermaidText(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(" -.()", r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "#%d;", r)
		}
	}
	return b.String()
}

// dotText also quotes the ampersand, since Graphviz reads HTML entities in a label.
var dotText = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "&", "&amp;")

func writeDOT(w io.Writer, g *apiv1.Graph) {
	fmt.Fprintf(w, "digraph dependencies {\n  // %s\n  rankdir=LR\n", notCalls)
	for _, n := range g.Nodes {
		attributes := "shape=box"
		if n.Kind == apiv1.NodeService {
			attributes = "shape=ellipse"
		}
		if color := problemColors[n.Problem]; color != "" {
			attributes += `, style=filled, fillcolor="` + color + `"`
		}
		fmt.Fprintf(w, "  %s [label=\"%s\", %s]\n", n.ID, dotText.Replace(nodeLabel(n)), attributes)
	}
	for _, e := range g.Edges {
		fmt.Fprintf(w, "  %s -> %s\n", e.From, e.To)
	}
	fmt.Fprintln(w, "}")
}
