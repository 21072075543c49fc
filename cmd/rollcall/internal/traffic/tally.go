package traffic

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// tally counts the changes of a command that goes on after a failure.
type tally struct {
	total, failed int
	changed       bool
	cause         error
}

func (t *tally) add(changed bool, err error) {
	t.total, t.changed = t.total+1, t.changed || changed
	if err != nil {
		t.failed, t.cause = t.failed+1, cmp.Or(t.cause, err)
	}
}

// failure is nil if all have succeeded. things is a plural.
func (t *tally) failure(things string) error {
	if t.failed == 0 {
		return nil
	}
	err := fmt.Errorf("%d of %d %s failed, the first with: %w", t.failed, t.total, things, t.cause)
	if t.changed && errors.Is(t.cause, api.ErrUnavailable) { // whose exit code would say that nothing was changed
		return cli.Exitf(cli.ExitFailure, "%v", err)
	}
	return err
}
