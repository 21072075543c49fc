package auth

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

func TestAuthorizeAny_Users(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		resource, action string
		kind             Kind
		want             error
	}{
		{"dev:G:config/a", "w", KindConfig, nil},
		{":G:*", "rw", KindConfig, nil},
		{"*", "w", KindNaming, nil},
		{"dev:G:config/a", "r", KindConfig, ErrDenied},
		{"dev:G:config/*", "w", KindNaming, ErrDenied},
		{"*:*:naming/*", "rw", KindConfig, ErrDenied},
		{"*", "rw", KindAI + 1, ErrDenied},
	} {
		accounts := &account.Accounts{
			Users:       []account.User{{Name: "idle"}, {Name: "user"}},
			Bindings:    []account.RoleBinding{{Role: "role", User: "user"}},
			Permissions: []account.Permission{{Role: "role", Resource: tc.resource, Action: tc.action}},
		}
		a := New(Options{Accounts: func() *account.Accounts { return accounts }})
		for name, want := range map[string]error{"user": tc.want, "idle": ErrDenied, "": ErrUnknownUser, "deleted": ErrTokenInvalid} {
			if err := a.AuthorizeAny(Identity{Name: name}, Write, tc.kind); !errors.Is(err, want) {
				t.Errorf("%+v, %q: %v, want %v", tc, name, err, want)
			}
		}
	}
}

func TestAuthorizeAny_APITokens(t *testing.T) {
	w := newWorld(t)
	for name, tc := range map[string]struct {
		actions string
		want    error
	}{"writer": {"rw", nil}, "reader": {"r", ErrDenied}, "naming": {"", errNoConfigAccess}} {
		token := account.APIToken{Name: name, Namespaces: []string{"dev"}, Action: "rw", ConfigAction: tc.actions,
			Expires: w.clock.Add(time.Hour).UnixMilli()}
		w.Mint(&token)
		w.apply(t, command.TokenCreate{Token: token})
		if err := w.AuthorizeAny(machine(&token), Write, KindConfig); !errors.Is(err, tc.want) {
			t.Errorf("%s: %v, want %v", name, err, tc.want)
		}
	}
}

func TestReaches_MissesNothingThatIsCovered(t *testing.T) {
	t.Parallel()
	var all, patterns []Resource
	for _, kind := range []Kind{KindNaming, KindConfig} {
		for _, namespace := range []string{"dev", "public", Any} {
			for _, group := range []string{"G", "GH", "G:H", "*", "G*", "*H"} {
				for _, name := range []string{"a", "ab", "a:b", "*", "a*", "*b", "*:*"} {
					r := Resource{namespace, group, name, kind}
					if patterns = append(patterns, r); !strings.Contains(namespace+group+name, Any) {
						all = append(all, r)
					}
				}
			}
		}
	}
	for _, permission := range []string{"*", "d*", "dev:*", "public:*", ":G:*", "*:G:*", "dev:G:H:*", "dev:G:config/a:b", "dev:*:naming/a*",
		"*:config/a", "*:config/a:*", "*G*:config/a", "*:naming/*", "*config/*b", "dev:G*"} {
		for _, r := range all {
			for _, p := range patterns {
				matches := p.Kind == r.Kind && wildcard.Match(p.Namespace, r.Namespace) && wildcard.Match(p.Group, r.Group) && wildcard.Match(p.Service, r.Service)
				if matches && Covers(permission, r) && !reaches(permission, p) {
					t.Fatalf("%q covers %+v, but does not reach %+v", permission, r, p)
				}
			}
		}
	}
	for _, p := range []Resource{Config("prod", Any, Any), Config("dev", "H*", Any), Config("dev", "*H", Any), Config("dev", Any, "b*")} {
		if reaches("dev:G:config/a*", p) {
			t.Errorf("dev:G:config/a* reaches %+v", p)
		}
	}
}
