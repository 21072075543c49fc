package accountsync

import (
	"context"
	"crypto/rand"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// PlanNames returns the steps that create the missing users without passwords, and the names that rollcall cannot
// hold. An older node knows no user without a password, and gets a random one that nobody learns.
func PlanNames(ctx context.Context, c *api.Client, users []account.User) (steps []Step, refused []Finding, err error) {
	present, err := api.List[apiv1.User](ctx, c, api.Path("users"), nil)
	if err != nil {
		return nil, nil, err
	}
	_, err = api.First[apiv1.UserFingerprint](ctx, c, api.Path("users", "fingerprints"), nil, 1)
	older := api.IsNotFound(err)
	if err != nil && !older {
		return nil, nil, err
	}
	missing := NewSource(Rows{Users: users}, Version{})
	missing.spellAs(present)
	for _, u := range present {
		delete(missing.users, u.Name)
	}
	for _, name := range missing.Users() {
		s := userStep(KindUser, apiv1.ImportedUser{User: name})
		if older {
			s.Request.Path, s.Request.Body = api.Path("users"), apiv1.Credentials{User: name, Password: rand.Text()}
		}
		steps = append(steps, s)
	}
	return steps, missing.remarks, nil
}
