package inspect

import (
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// veil masks passwords in the metadata that a table prints.
type veil struct {
	lifted bool
	used   bool
}

func newVeil(cmd *cobra.Command) *veil {
	v := &veil{}
	cmd.Flags().BoolVar(&v.lifted, "show-secrets", false, "do not mask what looks like a password in metadata; -o json and -o yaml never do")
	return v
}

func (v *veil) over(metadata map[string]string) map[string]string {
	masked, found := secrets.MaskMetadata(metadata)
	if v.lifted || !found {
		return metadata
	}
	v.used = true
	return masked
}

// note says how to see what was masked, if anything was.
func (v *veil) note(s *cli.Session) {
	if v.used {
		s.Note("Values that look like secrets are masked as %s; --show-secrets prints them.", secrets.Mask)
	}
}

// overridden describes an override's values beside the client's own, with masked metadata.
func (v *veil) overridden(o apiv1.OverrideValues, own *apiv1.Values) string {
	o.Metadata = v.over(o.Metadata)
	if own == nil {
		return Overridden(o, nil)
	}
	client := *own
	client.Metadata = map[string]string{}
	for key := range o.Metadata {
		client.Metadata[key] = own.Metadata[key]
	}
	client.Metadata = v.over(client.Metadata)
	return Overridden(o, &client)
}
