package migrate

import (
	"context"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// endImportWait tells a cluster that waits for Nacos' configurations that a copy has brought them.
func (m *migration) endImportWait(ctx context.Context, r *copied) error {
	switch {
	case r.DryRun || r.Configs == nil:
		return nil
	case len(m.namespaces) > 0:
		return m.EndImportWait(ctx, "only some namespaces were selected")
	case len(r.items(failed)) > 0:
		return m.EndImportWait(ctx, "some configurations could not be copied")
	}
	return m.EndImportWait(ctx, "")
}

// addImportWait blocks while the cluster waits.
func (m *migration) addImportWait(ctx context.Context, v *verdict) {
	var hold apiv1.ConfigHold
	err := m.API.Get(ctx, api.Path("configs", "hold"), nil, &hold)
	if v.checked("the pending import", err) && hold.AwaitsImport {
		v.Findings = append(v.Findings, blocker("setting", "hold", "rollcall still waits for an import, so clients cannot publish",
			"Once all configurations are imported, run rollcall configs hold --release."))
	}
}
