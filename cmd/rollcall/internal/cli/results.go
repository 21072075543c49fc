package cli

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// AddReason gives cmd the flag --reason, which Write sends along.
func AddReason(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String("reason", "", "why you make the change; the audit log keeps the `text`")
	return cmd
}

// Reason is the value of --reason, empty for a command without that flag.
func (s *Session) Reason() string {
	reason, _ := s.Cmd.Flags().GetString("reason")
	return reason
}

// Write sends a change with the command's reason.
func (s *Session) Write(ctx context.Context, r api.Request) (result apiv1.Result, err error) {
	err = s.API.Do(ctx, s.withReason(r), &result)
	return result, err
}

func (s *Session) withReason(r api.Request) api.Request {
	query := api.Query("reason", s.Reason())
	maps.Copy(query, r.Query)
	r.Query = query
	return r
}

// Change is Write followed by a sentence that says what was done.
func (s *Session) Change(ctx context.Context, r api.Request, format string, args ...any) error {
	result, err := s.Write(ctx, r)
	if err != nil {
		return err
	}
	if !result.Changed {
		format += " (no change)"
	}
	return s.Done(result, format, args...)
}

// Remove is Change for a request that takes something away, with the sentence of Removed.
func (s *Session) Remove(ctx context.Context, r api.Request, done, absent string, args ...any) error {
	var result apiv1.Withdrawn
	if err := s.API.Do(ctx, s.withReason(r), &result); err != nil {
		return err
	}
	return s.Removed(result, done, absent, args...)
}

// Removed says done, or absent if there was nothing to remove, and passes on the node's warning. Both formats take args.
func (s *Session) Removed(result apiv1.Withdrawn, done, absent string, args ...any) error {
	if result.Warning != "" {
		defer s.Note("Warning: %s", result.Warning)
	}
	if !result.Changed {
		done = absent + " (no change)"
	}
	return s.Done(result, done, args...)
}

// listKey is the annotation of List.
const listKey = "list"

// List marks a command that only reads and prints a list, so that it takes -o name. Call it before Local.
// The command prints a Listing with a Name, or calls output.Text.Name for each item.
func List(cmd *cobra.Command) *cobra.Command {
	cmd.Annotations = map[string]string{listKey: "true"}
	return cmd
}

// IsList reports whether List has marked a command.
func IsList(cmd *cobra.Command) bool { return cmd.Annotations[listKey] != "" }

// Listing prints items of one type: as a table, or as an array or names for scripts.
type Listing[T any] struct {
	Header []any
	Row    func(T) []any
	// Name is what other commands take as their argument for an item. Service, if set, is the argument before it.
	Name, Service func(T) string
	// Empty goes to standard error in place of a table without rows.
	Empty string
}

// WithOptional adds a last column, unless its cell is empty for all items.
func (l Listing[T]) WithOptional(header string, items []T, cell func(T) string) Listing[T] {
	if !slices.ContainsFunc(items, func(item T) bool { return cell(item) != "" }) {
		return l
	}
	row := l.Row
	l.Header = append(slices.Clip(l.Header), header)
	l.Row = func(item T) []any { return append(row(item), cell(item)) }
	return l
}

// Fetch prints all pages of a list below /api/v1.
func (l Listing[T]) Fetch(ctx context.Context, s *Session, resource string, filter url.Values) error {
	items, err := api.List[T](ctx, s.API, api.Path(resource), filter)
	if err != nil {
		return err
	}
	return l.Print(s, items)
}

// Print prints the items. It fails if there are none because a guessed command was read as a name.
func (l Listing[T]) Print(s *Session, items []T) error {
	if hint := misreading(s.Cmd, true); hint != "" && len(items) == 0 {
		if s.Cmd.Flags().NArg() == 0 {
			defer s.Note("%s", hint)
		} else if !s.namesService(s.Cmd.Flags().Arg(0)) {
			return Usagef("nothing has that name, and nothing was changed") // Execute adds the hint
		}
	}
	if len(items) == 0 && s.Format == output.Table {
		s.Note("%s", l.Empty)
		return nil
	}
	return s.Print(items, func(t *output.Text) { l.Render(t, items) })
}

// namesService reports whether some namespace has a service of a name, which may be a word such as search.
func (s *Session) namesService(name string) bool {
	found, _ := api.First[apiv1.Service](s.Cmd.Context(), s.API, api.Path("services"), api.Query("service", name), 1)
	return len(found) > 0
}

// Render adds the header, the rows and the names to t.
func (l Listing[T]) Render(t *output.Text, items []T) {
	t.Row(l.Header...)
	for _, item := range items {
		t.Row(l.Row(item)...)
		l.AddName(t, item)
	}
}

// AddName adds an item's line for -o name to t.
func (l Listing[T]) AddName(t *output.Text, item T) {
	var service, name string
	if l.Service != nil {
		service = l.Service(item)
	}
	if l.Name != nil {
		name = l.Name(item)
	}
	t.Name(service, name)
}

// Names lists one name for each item of a resource, for completion.
func Names[T any](ctx context.Context, s *Session, resource string, filter url.Values, name func(T) string,
) ([]string, error) {
	items, err := api.List[T](ctx, s.API, api.Path(resource), filter)
	names := make([]string, len(items))
	for i, item := range items {
		names[i] = name(item)
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// CompleteNames completes with the Names of a resource.
func CompleteNames[T any](resource string, name func(T) string) cobra.CompletionFunc {
	return Complete(func(ctx context.Context, s *Session, _ []string, _ string) ([]string, error) {
		return Names(ctx, s, resource, nil, name)
	})
}

// CompleteNamespaces completes the ids of namespaces.
func CompleteNamespaces() cobra.CompletionFunc {
	return CompleteNames("namespaces", func(n apiv1.Namespace) string { return n.ID })
}

// Positional completes each argument with the function at its position.
func Positional(each ...cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		if len(args) >= len(each) {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return each[len(args)](cmd, args, typed)
	}
}

// Follow calls step until ctx ends, which is a success, and pauses for the duration that step
// returns. It outlasts an unavailable cluster and reports the loss and the recovery once
// each; any other error ends it.
func (s *Session) Follow(ctx context.Context, step func() (time.Duration, error)) error {
	for lost := false; ; {
		pause, err := step()
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, api.ErrUnavailable) || errors.Is(err, api.ErrOutcomeUnknown):
			if !lost {
				s.Note("The cluster is unavailable; retrying.")
			}
			lost, pause = true, time.Second
		case err != nil:
			return err
		case lost:
			lost = false
			s.Note("The cluster is available again.")
		}
		if !clock.Sleep(ctx, pause) {
			return nil
		}
	}
}

// NoteCut says that a list has more items than the n that its --limit lets it show.
func (s *Session) NoteCut(n int, plural string) {
	s.Note("There are more %s than the %d shown; --limit 0 shows all.", plural, n)
}
