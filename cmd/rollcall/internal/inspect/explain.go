package inspect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newExplain() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "explain SERVICE [IP[:PORT]]",
		GroupID: cli.GroupInspect,
		Short:   "Say why consumers get an instance, or why they do not",
		Long: `Say in one sentence why a consumer gets an instance or does not, then list the checks, similar
names and recent events. The flags describe the consumer. The exit code is 0 for either
answer; scripts read "returned" from -o json. With --consumer, also say whether the list that a
running consumer has cached includes the instance; the exit code is 3 if no such consumer is known.
With --dial, also connect from this machine to the instance, or to all enabled ones; the exit
code is 7 if one cannot be reached.`,
		Example: "  rollcall explain orders 10.0.0.1:8080\n" +
			"  rollcall explain orders 10.0.0.1:8080 --consumer 10.0.0.7\n" +
			"  rollcall explain orders --dial\n" +
			"  rollcall explain orders --clusters eu --healthy-only --as shop",
	}
	f := cmd.Flags()
	f.String("clusters", "", "the consumer asks for these comma-separated `names`")
	f.String("protocol", "v1", "the consumer's `protocol`: v1, or v2 for gRPC and the v2 HTTP API")
	healthyOnly := f.Bool("healthy-only", false, "the consumer asks for healthy instances only")
	user := f.String("as", "", "the consumer logs in as this `user` (administrators only)")
	consumer := f.String("consumer", "", "say what the running consumer at this `address`, or with this connection id, has cached")
	dials := f.Bool("dial", false, "open a TCP connection from this machine to the instance, or to each of the service")
	cli.CompleteFlag(cmd, "protocol", cli.Words("v1", "v2"))
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		query := withFlags(s, api.InstanceQuery(key), "clusters", "protocol", "consumer")
		maps.Copy(query, api.Query("user", *user, "healthyOnly", strconv.FormatBool(*healthyOnly)))
		var e apiv1.Explanation
		if err := s.API.Get(ctx, api.Path("explain"), query, &e); err != nil {
			return err
		}
		var dialErr error
		if *dials {
			instances, err := dialled(ctx, s, key, e)
			if err != nil {
				return err
			}
			reached := dial(ctx, instances)
			dialErr = judgeDials(instances, reached)
			e.Facts = append(e.Facts, reached...)
		} else if len(e.Claims) > 0 && s.Format == output.Table {
			defer s.Note("No node has tried the address. Add --dial to try it from this machine.")
		}
		err := s.Print(e, func(t *output.Text) { renderExplanation(t, key.ServiceKey, e) })
		if NoteIncomplete(s, e.Incomplete); err == nil && *consumer != "" && len(e.Consumers) == 0 {
			return cli.Exitf(cli.ExitNotFound, "no consumer of %s is known at %s; rollcall subscribers -A --ip %[2]s lists what it asks for",
				spell.Service(key.ServiceKey), *consumer)
		}
		return cmp.Or(err, dialErr)
	})
}

func renderExplanation(t *output.Text, service apiv1.ServiceKey, e apiv1.Explanation) {
	for _, holding := range e.Consumers {
		t.Line("%s", holding.Summary)
	}
	t.Line("%s", e.Summary)
	t.Line("")
	t.Row("CHECK", "OK", "DETAIL")
	for _, fact := range e.Facts {
		t.Row(fact.Check, fact.OK, fact.Detail)
	}
	if len(e.NearMisses) > 0 {
		t.Line("")
		t.Row("SIMILAR", "NAMESPACE", "CLUSTER", "DIFFERS IN")
		for _, miss := range e.NearMisses {
			t.Row(InstanceName(miss.InstanceKey), miss.Namespace, miss.Cluster, miss.Differs)
		}
	}
	if len(e.Events) > 0 {
		t.Line("")
		eventListing(service).Render(t, slices.SortedFunc(slices.Values(e.Events),
			func(a, b apiv1.Event) int { return cmp.Compare(a.Seq, b.Seq) }))
	}
}

// noteUnknownService says so if a list has no rows and its service does not exist, with the name that may have been meant.
func noteUnknownService(ctx context.Context, s *cli.Session, key apiv1.ServiceKey, rows int) {
	var e apiv1.Explanation
	if rows == 0 && key.Service != "" && key.Namespace != "" &&
		s.API.Get(ctx, api.Path("explain"), api.ServiceQuery(key), &e) == nil && e.Verdict == "unknown-service" {
		s.Note("%s", e.Summary)
	}
}

// NotFound is the error for a missing service or instance. It carries the cluster's
// explanation, which names a near miss or says when the instance left.
func NotFound(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	var e apiv1.Explanation
	if err := s.API.Get(ctx, api.Path("explain"), api.InstanceQuery(key), &e); err != nil {
		return err
	}
	code := cli.ExitNotFound
	if e.Verdict == "forbidden" { // lists hide what the caller may not read
		code = cli.ExitDenied
	}
	return cli.Exitf(code, "%s", output.Escape(e.Summary))
}
