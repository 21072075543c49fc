// Package webhooks is the command that shows and tests webhooks.
package webhooks

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Command is rollcall webhooks.
func Command() *cobra.Command {
	cmd := cli.Remote(cli.List(&cobra.Command{
		Use: "webhooks", Short: "Show and test the webhooks", GroupID: cli.GroupCluster,
		Long:    "Show what each webhook has delivered and what waits, and why. Webhooks are set in the nodes' settings file.",
		Example: "  rollcall webhooks\n  rollcall webhooks test ops",
	}), show)
	cmd.AddCommand(cli.Remote(&cobra.Command{
		Use: "test NAME", Short: "Send a test message",
		Long:    "Have the leader send a test message. The exit code is 0 only if the receiver has accepted it.",
		Example: "  rollcall webhooks test ops", ValidArgsFunction: cli.Positional(cli.Complete(names)),
	}, test), newSkip())
	return cmd
}

func fetch(ctx context.Context, s *cli.Session) (list apiv1.Webhooks, err error) {
	err = s.API.Do(ctx, api.Request{Path: api.Path("webhooks"), Local: true}, &list)
	return list, err
}

func names(ctx context.Context, s *cli.Session, _ []string, _ string) (names []string, _ error) {
	list, err := fetch(ctx, s)
	for _, w := range list.Items {
		names = append(names, w.Name)
	}
	return names, err
}

func show(ctx context.Context, s *cli.Session, _ []string) error {
	list, err := fetch(ctx, s)
	if err != nil {
		return err
	}
	if len(list.Items) == 0 {
		s.Note("no webhooks: add them to the settings file of every node, under the key webhooks")
	}
	defer warnOfNamespaces(ctx, s, list.Items)
	return s.Print(list, func(t *output.Text) { render(t, list) })
}

func render(t *output.Text, list apiv1.Webhooks) {
	if len(list.Items) == 0 {
		return
	}
	t.Row("NAME", "FORMAT", "NAMESPACES", "STATE", "DELIVERED", "PENDING", "SKIPPED", "OLDEST PENDING", "LAST DELIVERY")
	for _, w := range list.Items {
		t.Row(w.Name, w.Format, cmp.Or(strings.Join(w.Namespaces, ","), "all"), w.State, w.Delivered, w.Pending, w.Skipped,
			output.Age(w.OldestPending), output.Age(w.LastDelivery))
		t.Name(w.Name)
	}
	if list.Problem != "" {
		t.Line("Nothing is delivered: %s", list.Problem)
	}
	for _, w := range list.Items {
		if w.Problem != "" {
			t.Line("%s: %s", w.Name, w.Problem)
		}
		if w.Refused != nil {
			t.Line("%s: later events wait for %s; rollcall webhooks skip %s passes over it", w.Name, describe(w.Refused), w.Name)
		}
	}
}

func test(ctx context.Context, s *cli.Session, args []string) error {
	var result apiv1.WebhookTest
	request := api.Request{Method: http.MethodPost, Path: api.Path("webhook", "test"), Query: api.Query("name", args[0])}
	if err := s.API.Do(ctx, request, &result); err != nil {
		return err
	}
	err := s.Print(result, func(t *output.Text) {
		if result.Accepted {
			t.Line("The receiver of %s has accepted a test message from %s.", result.Name, result.Node)
		}
	})
	list, _ := fetch(ctx, s) // the warning is only advice
	warnOfNamespaces(ctx, s, slices.DeleteFunc(list.Items, func(w apiv1.Webhook) bool { return w.Name != args[0] }))
	if err == nil && !result.Accepted {
		return cli.Exitf(cli.ExitFailure, "test of %s from %s: %s", result.Name, result.Node, result.Problem)
	}
	return err
}
