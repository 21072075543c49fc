package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// survey is a read for which the node asks all members, and waits for those that hang.
func survey(resource string, query ...string) api.Request {
	r := local(resource, query...)
	r.Hold = 8 * time.Second
	return r
}

// newVerify finds changes that members applied differently, but not memory that was corrupted afterwards.
func newVerify() *cobra.Command {
	return cli.Remote(&cobra.Command{
		Use:     "verify",
		GroupID: cli.GroupCluster,
		Short:   "Check that all members have the same state",
		Long: `Compare the digest of the replicated state on all members at one log index, and name the
services and configurations that differ. Writes go on meanwhile. The exit code is 7 if members
differ, and 1 if a member could not be compared.`,
		Example: "  rollcall verify",
	}, func(ctx context.Context, s *cli.Session, _ []string) error {
		var v apiv1.Verification
		if err := s.API.Do(ctx, survey("verification"), &v); err != nil {
			return err
		}
		votes := map[string]int{} // members by digest; "" counts those without one
		for _, n := range v.Nodes {
			votes[n.Digest]++
		}
		switch err := s.Print(v, func(t *output.Text) { renderVerification(t, v, votes) }); {
		case err != nil:
			return err
		case !v.Equal:
			return cli.Exitf(cli.ExitDiffers, "the members differ. Save rollcall debug for a bug report; then stop "+
				"a member that differs from the majority, move its data directory away and let it rejoin")
		case votes[""] > 0:
			return fmt.Errorf("%s could not be compared: see rollcall status", output.Count(votes[""], "member"))
		}
		return nil
	})
}

func renderVerification(t *output.Text, v apiv1.Verification, votes map[string]int) {
	t.Row("NODE", "DIGEST", "RESULT")
	for _, n := range v.Nodes {
		result := "ok"
		if !v.Equal && 2*votes[n.Digest] <= len(v.Nodes) {
			result = "DIFFERS"
		}
		t.Row(n.ID, n.Digest, cmp.Or(n.Error, result))
	}
	t.Line("")
	switch {
	case v.Equal:
		t.Line("%d of %d members have the same state at index %d.", len(v.Nodes)-votes[""], len(v.Nodes), v.Index)
	case len(v.Services)+len(v.Configs) == 0:
		t.Line("The difference at index %d is outside the services and configurations, or in one that has changed since.", v.Index)
	}
	for _, k := range v.Services {
		t.Line("Differs at index %d: service %s@@%s in namespace %s", v.Index, k.Group, k.Service, k.Namespace)
	}
	for _, k := range v.Configs {
		t.Line("Differs at index %d: configuration %s of group %s in namespace %s", v.Index, k.DataID, k.Group, k.Namespace)
	}
}
