package migrate

import "context"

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
