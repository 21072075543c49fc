package configs

import (
	"io"

	"github.com/aymanbagabas/go-udiff"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
)

func addDiffFlags(cmd *cobra.Command) {
	cmd.Flags().Bool("diff", false, "show the changed lines in the plan")
	addShowSecrets(cmd)
}

func addShowSecrets(cmd *cobra.Command) {
	cmd.Flags().Bool("show-secrets", false, "do not mask what looks like a password in a diff; -o json and -o yaml never do")
}

// unified is the exact diff of two sides that have their contents.
func unified(from, to side) (udiff.UnifiedDiff, error) {
	return udiff.ToUnifiedDiff(output.Escape(from.label), output.Escape(to.label), from.content, udiff.Lines(from.content, to.content), udiff.DefaultContextLines)
}

// maskedLines counts the lines of diffs that have a mask. A replaced line is two changed ones, as a diff prints it.
type maskedLines struct{ changed, unchanged int }

// writeDiffs writes diffs for people to read, and then says what they hide.
func (s session) writeDiffs(w io.Writer, differences ...difference) error {
	masked, err := s.renderDiffs(w, differences...)
	s.noteMasked(masked)
	return err
}

// renderDiffs is writeDiffs for a caller that prints more before it calls noteMasked.
func (s session) renderDiffs(w io.Writer, differences ...difference) (masked maskedLines, err error) {
	for _, d := range differences {
		diff, err := unified(d.from, d.to)
		if err != nil {
			return masked, err
		}
		if !s.given("show-secrets") {
			maskSecrets(diff, &masked, d.from.content, d.to.content, d.Group, d.from.key.Group, d.to.key.Group)
		}
		if err := writeText(w, diff.String()); err != nil {
			return masked, err
		}
	}
	return masked, nil
}

func (s session) noteMasked(masked maskedLines) {
	if masked.changed > 0 {
		s.Note("Values that look like secrets are masked in %s; --show-secrets shows them.", output.Count(masked.changed, "changed line"))
	} else if masked.unchanged > 0 {
		s.Note("Values that look like secrets are masked as %s; --show-secrets prints them.", secrets.Mask)
	}
}

// maskSecrets masks the lines of a diff, and counts those that had a secret. A changed secret is still a changed
// line. It reads the whole texts, since a secret's key may be outside the hunk.
func maskSecrets(diff udiff.UnifiedDiff, masked *maskedLines, from, to string, groups ...string) {
	before, after := secrets.MaskLines(from, groups...), secrets.MaskLines(to, groups...)
	shift := 0 // from a line's number in before to that in after
	for _, hunk := range diff.Hunks {
		at := hunk.FromLine - 1
		for i, line := range hunk.Lines {
			shown := &hunk.Lines[i].Content
			switch {
			case line.Kind == udiff.Insert:
				*shown, shift = after[at+shift], shift+1
			case line.Kind == udiff.Delete:
				*shown, at, shift = before[at], at+1, shift-1
			case before[at] == line.Content: // the context may be a secret on one side only
				*shown, at = after[at+shift], at+1
			default:
				*shown, at = before[at], at+1
			}
			switch {
			case *shown == line.Content:
			case line.Kind == udiff.Equal:
				masked.unchanged++
			default:
				masked.changed++
			}
		}
	}
}
