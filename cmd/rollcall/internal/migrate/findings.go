package migrate

import (
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
)

// finding is one difference between the data of Nacos and of rollcall.
type finding struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Detail string `json:"detail"`
	// Blocks says that Nacos must stay on. Remedy is then a sentence that says what to do.
	Blocks bool   `json:"blocks"`
	Remedy string `json:"remedy,omitempty"`
}

const (
	remedyImport = "To copy what rollcall lacks, run rollcall import SOURCE --configs."
	remedySettle = "To settle one difference, run rollcall import SOURCE with --take 'NAME' for Nacos' side or --keep 'NAME' for rollcall's."
	remedyFix    = "Correct in Nacos what cannot be copied, or leave it behind with rollcall import SOURCE --keep 'NAME'."
	remedyByHand = "Publish to rollcall what Nacos does not hand out, or delete it in Nacos."
)

func notice(kind, name, detail string) finding {
	return finding{Kind: kind, Name: name, Detail: detail}
}

func blocker(kind, name, detail, remedy string) finding {
	return finding{kind, name, detail, true, remedy}
}

type findings []finding

func (all findings) blocking() findings {
	return slices.DeleteFunc(slices.Clone(all), func(f finding) bool { return !f.Blocks })
}

// render shows those that block last, followed by each of their remedies once.
func (all findings) render(t *output.Text) {
	if len(all) > 0 {
		t.Row("BLOCKS", "KIND", "NAME", "DIFFERENCE")
	}
	blocking := all.blocking()
	for _, f := range slices.Concat(without(all, blocking), blocking) {
		t.Row(f.Blocks, f.Kind, f.Name, f.Detail)
	}
	shown := map[string]bool{"": true}
	for _, f := range blocking {
		if !shown[f.Remedy] {
			t.Line("%s", f.Remedy)
		}
		shown[f.Remedy] = true
	}
}

// configFinding blocks if Nacos has a content that rollcall never had.
func configFinding(item configsync.Item) finding {
	remedy := map[plan.ConfigState]string{
		plan.ConfigMissing: remedyImport, plan.ConfigOutdated: remedyImport, plan.ConfigConflict: remedySettle, plan.ConfigFailed: remedyFix,
	}[item.State]
	if remedy == "" || item.Generated {
		return notice("configuration", item.ConfigKey.String(), describe(item))
	}
	if item.Unread {
		remedy = remedyByHand
	}
	return blocker("configuration", item.ConfigKey.String(), describe(item), remedy)
}
