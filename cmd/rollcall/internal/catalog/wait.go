package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// longestHold bounds one request of a wait, so that the loss of its node is noticed.
	longestHold = 5 * time.Second
	// retryPause follows a request that no node has served.
	retryPause = 500 * time.Millisecond

	waitHelp = `--wait returns when every consumer's SDK holds a list with the change. It cannot see DNS caches,
or a cache behind the SDK: by default Spring Cloud LoadBalancer keeps lists for 35 s, and Dubbo
delays a change by up to 5 s.`
)

func addWait(cmd *cobra.Command) {
	cmd.Long += "\n\n" + waitHelp
	cli.AddWait(cmd, "every consumer holds a list with the change")
}

// await does what --wait asks for, after a change of some services.
func await(ctx context.Context, s *cli.Session, services ...apiv1.ServiceKey) error {
	timeout, wanted := s.Wait()
	if !wanted {
		return nil
	}
	deadline, rollouts := time.Now().Add(timeout), make([]apiv1.Rollout, len(services))
	err := api.Each(ctx, services, func(ctx context.Context, i int, k apiv1.ServiceKey) (err error) {
		rollouts[i], err = awaitService(ctx, s.API, k, deadline)
		return err
	})
	// The exit codes of these errors would say that nothing was changed.
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case api.IsNotFound(err):
		return cli.Exitf(cli.ExitDiffers, "the change is made, but %s cannot tell what consumers hold: upgrade all members", s.API.Host())
	case err != nil:
		return cli.Exitf(cli.ExitDiffers, "the change is made, but it is unknown which consumers hold it: %v", err)
	}
	return reportRollouts(s, rollouts, timeout)
}

func awaitService(ctx context.Context, c *api.Client, k apiv1.ServiceKey, deadline time.Time) (last apiv1.Rollout, err error) {
	for {
		var r apiv1.Rollout
		hold, query := min(max(time.Until(deadline), 0), longestHold), api.ServiceQuery(k)
		query.Set("timeout", hold.Round(time.Millisecond).String())
		query.Set("revision", strconv.FormatUint(last.Revision, 10))
		query.Set("limit", strconv.Itoa(cli.MaxNamed))
		// Beyond the hold, a node may need two looks of 2 s at a member that does not respond.
		err = c.Do(ctx, api.Request{Path: api.Path("subscribers", "wait"), Query: query, Hold: hold + 4*time.Second, Local: true}, &r)
		if err == nil {
			last = r
		}
		if r.Done || !time.Now().Before(deadline) || err != nil && (!errors.Is(err, api.ErrUnavailable) || !api.Pause(ctx, retryPause)) {
			return last, err
		}
	}
}

func reportRollouts(s *cli.Session, rollouts []apiv1.Rollout, timeout time.Duration) error {
	var behind, incomplete, lost []string
	total, current := 0, 0
	for _, r := range rollouts {
		total, current, lost = total+r.Total, current+r.Current, append(lost, r.Lost...)
		if len(r.Incomplete) > 0 {
			incomplete = r.Incomplete
		}
		for _, c := range r.Behind {
			behind = append(behind, output.Escape(fmt.Sprintf("%s on %s lacks the change of %s: %s",
				consumerName(c), c.Node, serviceName(c.ServiceKey), apiv1.ReasonText(c.Reason))))
		}
		for _, warning := range r.Warnings {
			s.Note("%s: %s", serviceName(r.ServiceKey), warning)
		}
	}
	if slices.Sort(lost); len(lost) > 0 {
		s.Note("No response from %s for so long that consumers there are not counted.", strings.Join(slices.Compact(lost), ", "))
	}
	var problems []string
	if current < total {
		problems = append(problems, strings.TrimSuffix(fmt.Sprintf("after %s the change has not reached %d of %s:\n  %s",
			timeout, total-current, output.Count(total, "consumer"), cli.SomeOf(behind, total-current, "\n  ")), "\n  "))
	} else if len(incomplete) > 0 {
		problems = append(problems, fmt.Sprintf("after %s the change has reached %s, but there may be more:", timeout, output.Count(total, "known consumer")))
	}
	for _, why := range incomplete {
		problems = append(problems, output.Escape(why))
	}
	switch {
	case current == total && len(problems) > 0:
		return cli.Exitf(cli.ExitDiffers, "%s\nThe change is made. If a node has restarted or was lost, --wait-timeout 2m waits through that.", strings.Join(problems, "\n  "))
	case len(problems) > 0:
		return cli.Exitf(cli.ExitDiffers, "%s\nThe change is made. rollcall subscribers --state behind shows who still lacks it.", strings.Join(problems, "\n  "))
	case total == 0:
		s.Note("No consumer is known.")
	default:
		s.Note("%d of %s up to date.", current, output.Count(total, "consumer"))
	}
	return nil
}

func consumerName(c apiv1.Subscriber) string {
	reported := ""
	if ip, _, _ := parseAddress(c.Address); c.IP != "" && c.IP != ip { // the server wrote it
		reported = "at " + c.IP
	}
	details := slices.DeleteFunc([]string{c.App, c.Agent, reported}, func(text string) bool { return text == "" || text == "-" || text == "unknown" })
	if len(details) == 0 {
		return c.Address
	}
	return c.Address + " (" + strings.Join(details, ", ") + ")"
}
