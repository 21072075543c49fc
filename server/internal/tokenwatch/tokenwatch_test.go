package tokenwatch

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func newToken(verifier string, life time.Duration) *account.APIToken {
	return &account.APIToken{Name: "shop", Verifier: verifier, Created: time.Now().UnixMilli(), Expires: time.Now().Add(life).UnixMilli()}
}

func TestTokens_AreDueAMonthOrHalfTheirLifeBeforeTheEnd(t *testing.T) {
	for _, c := range []struct {
		life, age time.Duration
		due       bool
	}{
		{365 * day, 334 * day, false}, {365 * day, 336 * day, true}, {365 * day, 366 * day, true},
		{30 * day, 14 * day, false}, {30 * day, 16 * day, true}, {27 * day, 26 * day, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			token := newToken("a", c.life)
			w := New(func() *account.Accounts { return &account.Accounts{Tokens: []*account.APIToken{token}} })
			time.Sleep(c.age)
			w.Used(token, time.Now())
			if got := w.Tokens(); len(got) != 1 || got[0].Due != c.due {
				t.Errorf("%+v: got %+v", c, got)
			}
			time.Sleep(inUseFor + time.Minute)
			if got := w.Tokens(); len(got) != 0 {
				t.Errorf("%+v: a token that nobody uses any more is listed: %+v", c, got)
			}
		})
	}
}

func TestUsed_ForgetsRevokedTokens(t *testing.T) {
	accounts := new(account.Accounts)
	w := New(func() *account.Accounts { return accounts })
	for i := range 2 * account.MaxTokens {
		accounts.Tokens = []*account.APIToken{newToken(fmt.Sprint(i), day)}
		w.Used(accounts.Tokens[0], time.Now())
	}
	kept := 0
	for range w.used.Range {
		kept++
	}
	accounts.Tokens = []*account.APIToken{newToken("of the same name", day)}
	if listed := w.Tokens(); kept > account.MaxTokens || len(listed) != 0 {
		t.Errorf("%d uses are kept, and %+v listed", kept, listed)
	}
}
