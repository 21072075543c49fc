package inspect

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// pollWait is how long a node holds one poll. A watch polls rather than streams, so that it
// leaves a node that hangs or is cut off from the leader.
const pollWait = 5 * time.Second

func newWatch() *cobra.Command {
	return scoped(&cobra.Command{
		Use:     "watch SERVICE",
		GroupID: cli.GroupInspect,
		Short:   "Print the instances of a service, then its changes as they happen",
		Long: `Print the current instances (=), then each one that is added (+), changed (~) or removed (-),
until Ctrl-C. A name that ends in * watches all services with that prefix. When a node fails,
the watch continues at the next --addr from the same index. JSON is one object a line.
For a service that uses a fallback, it names the source at each change; watch the source for the instances.`,
		Example: "  rollcall watch orders\n  rollcall watch '*' -g '*' -o json",
	}, watch)
}

func watch(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	selector := "service"
	if strings.HasSuffix(key.Service, "*") {
		selector = "services"
	}
	query := api.Query("namespace", key.Namespace, "group", key.Group, selector, key.Service, "wait", pollWait.String())
	request := api.Request{Path: api.Path("watch"), Query: query}
	sources := map[string]string{}
	poll := func() (time.Duration, error) {
		var batch apiv1.WatchBatch
		if err := s.API.Do(ctx, request, &batch); err != nil {
			return 0, err
		}
		for _, e := range batch.Events {
			if err := s.Stream(e, func(t *output.Text) { renderWatchEvent(t, e, sources) }); err != nil {
				return 0, err
			}
		}
		query.Set("index", strconv.FormatUint(batch.Index, 10))
		return 0, nil
	}
	if _, err := poll(); err != nil { // the first answer comes at once, and a wrong address is an error
		return err
	}
	request.Hold = pollWait
	return s.Follow(ctx, poll)
}

// renderWatchEvent keeps the source of each service that borrows in sources, because no event says that this has ended.
func renderWatchEvent(t *output.Text, e apiv1.WatchEvent, sources map[string]string) {
	now, printed := time.Now(), 0
	rows := func(sign string, service apiv1.ServiceKey, hosts []apiv1.Host) {
		for _, h := range hosts {
			printed++
			t.Row(now, sign, spell.Service(service), Address(h.IP, h.Port), h.Cluster, fmt.Sprint("weight=", h.Weight),
				fmt.Sprintf("%-18s", state(h.Healthy, h.Enabled)), cmp.Or(e.Reason, "current"))
		}
	}
	source := func(sign, name, from string) {
		switch was := sources[name]; {
		case from != "":
			sources[name] = from
			t.Row(now, sign, name, "falls back to "+from)
			printed++
		case was != "":
			delete(sources, name)
			t.Row(now, sign, name, "no longer falls back to "+was)
			printed++
		}
	}
	for _, svc := range e.Services {
		rows("=", svc.ServiceKey, svc.Hosts)
		source("=", spell.Service(svc.ServiceKey), svc.BorrowedFrom)
	}
	service := apiv1.ServiceKey{Group: e.Group, Service: e.Service}
	rows("+", service, e.Added)
	rows("~", service, e.Modified)
	rows("-", service, e.Removed)
	if e.Reason == "edited" { // a switch has one such event, beside those of the instances
		source("~", spell.Service(service), e.BorrowedFrom)
	}
	switch {
	case e.Deleted:
		t.Row(now, "-", spell.Service(service), "service deleted")
	case printed == 0 && !e.Reset:
		t.Row(now, "~", spell.Service(service), "settings edited")
	case printed == 0 && e.Part == 0 && !e.More:
		t.Row(now, "=", "no instances")
	}
}
