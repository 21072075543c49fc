package accountsync

import (
	"context"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// PlanNames returns the steps that create the missing users without passwords, and the names that rollcall cannot
// hold.
func PlanNames(ctx context.Context, c *api.Client, users []account.User) (steps []Step, refused []Finding, err error) {
	present, err := api.List[apiv1.User](ctx, c, api.Path("users"), nil)
	if err != nil {
		return nil, nil, err
	}
	missing := NewSource(Rows{Users: users}, Version{})
	missing.spellAs(present)
	for _, u := range present {
		delete(missing.users, u.Name)
	}
	for _, name := range missing.Users() {
		steps = append(steps, userStep(KindUser, apiv1.ImportedUser{User: name}))
	}
	return steps, missing.remarks, nil
}
