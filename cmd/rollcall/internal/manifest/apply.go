package manifest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// applier makes the changes of one run.
type applier struct {
	*cli.Session
	changes  []change
	made     []bool
	progress *output.Progress
}

// apply sends nothing more after a failure. Its result begins with the changes that were made.
func apply(ctx context.Context, s *cli.Session, changes []change) (result, error) {
	a := applier{s, changes, make([]bool, len(changes)), s.Progress("applying").Of(len(changes), "change")}
	defer a.progress.End()
	err := a.run(ctx)
	made, others := []change{}, []change{}
	for i, c := range changes {
		if a.made[i] {
			made = append(made, c)
		} else {
			others = append(others, c)
		}
	}
	return result{append(made, others...), len(made)}, err
}

func (a applier) run(ctx context.Context) error {
	alone := false
	for _, round := range rounds(a.changes) {
		requests := make([]api.Request, len(round))
		for n, i := range round {
			requests[n] = a.changes[i].request
		}
		for done := 0; done < len(round); {
			errs := []error{api.ErrSendAlone}
			if !alone {
				errs = a.API.Batch(ctx, requests[done:], a.Reason())
				alone = errors.Is(errs[0], api.ErrNoBatches)
			}
			if err := a.finish(ctx, round[done:], errs); err != nil {
				return err
			}
			done += len(errs)
		}
	}
	return nil
}

// finish takes the outcomes of a batch, which are those of the first positions. Unless a change has failed, it sends those that were left.
func (a applier) finish(ctx context.Context, positions []int, errs []error) error {
	var left []int
	var failures []error
	for n, err := range errs {
		if errors.Is(err, api.ErrSendAlone) {
			left = append(left, positions[n])
		} else if err := a.note(positions[n], err); err != nil {
			failures = append(failures, err)
		}
	}
	if len(failures) > 0 {
		return worstOf(failures)
	}
	for _, i := range left {
		_, err := a.Write(ctx, a.changes[i].request)
		if err := a.note(i, err); err != nil {
			return err
		}
	}
	return nil
}

// note records what has become of a change, and returns its failure.
func (a applier) note(i int, err error) error {
	c := a.changes[i]
	if q := c.request.Query; c.Action == remove && api.KeepsRole(err) {
		a.Note("The binding is removed, but %s keeps the role %s through a group.", q.Get("user"), q.Get("role"))
	} else if gone := c.Action == remove && api.IsNotFound(err); err != nil && !gone {
		return fmt.Errorf("%s %s %s: %w\n%s", c.Action, c.Kind, c.Name, err, nextStep(err))
	}
	if _, waits := c.request.Body.(apiv1.ImportedUser); waits {
		a.Note("User %s cannot log in until the nodes sign people in through LDAP: see docs/ldap.md", c.Name)
	} else if c.Action == create && c.Kind == "user" {
		a.Note("User %s cannot log in until you run: rollcall accounts password %[1]s", c.Name)
	}
	a.made[i] = true
	a.progress.Add(1)
	return nil
}

// worstOf prefers an unknown outcome, whose exit code says that more may have been changed than is counted.
func worstOf(failures []error) error {
	unknown := slices.IndexFunc(failures, func(err error) bool { return errors.Is(err, api.ErrOutcomeUnknown) })
	worst := failures[max(unknown, 0)]
	if len(failures) == 1 {
		return worst
	}
	return fmt.Errorf("%w\nNot counted as applied either: %s of the same batch", worst, output.Count(len(failures)-1, "other change"))
}

// nextStep follows the failure of a change. Repeating helps if the cluster was unavailable, or has changed since it was read.
func nextStep(err error) string {
	refusals := []int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusConflict, http.StatusRequestEntityTooLarge}
	refusal, is := errors.AsType[*api.Error](err)
	if is && slices.Contains(refusals, refusal.Status) && refusal.Code != apiv1.CodeExists {
		return "The cluster refuses this change. Remove the cause or correct the file; apply then continues from here"
	}
	if api.IsOutdated(err) {
		return "Somebody else has changed it. See their change with rollcall diff, and run apply again to replace it"
	}
	return "Run apply again to continue"
}
