package auth

import (
	"fmt"
	"testing"
	"time"
)

func TestRenewals_ForgetPeopleWhoseTokensHaveEnded(t *testing.T) {
	w := newWorld(t)
	logIn := func(name string) { w.tokenOf(Identity{Name: name, outside: true}) }
	for i := range 100 {
		logIn(fmt.Sprint("OIDC_gone", i))
	}
	w.clock = w.clock.Add(DefaultTokenTTL - time.Second)
	logIn("OIDC_gone0")
	w.clock = w.clock.Add(time.Hour)
	logIn("OIDC_new")
	for i := range 100 {
		if kept := w.renewals.end(fmt.Sprint("OIDC_gone", i)) != 0; kept != (i == 0) {
			t.Fatalf("person %d is remembered: %t", i, kept)
		}
	}
}
