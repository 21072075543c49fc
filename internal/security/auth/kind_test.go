package auth

import (
	"errors"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestCovers_Configurations(t *testing.T) {
	t.Parallel()
	const dubbo = "com.shop.Orders:1.0::provider:shop"
	for _, tc := range []struct {
		pattern string
		r       Resource
		want    bool
	}{
		{"dev:G:config/a", Config("dev", "G", "a"), true},
		{"dev:G:config/a", Config("dev", "G", "ab"), false},
		{"dev:G:config/a", Config("dev", "H", "a"), false},
		{"dev:G:config/a", Config("prod", "G", "a"), false},
		{"dev:G:config/a", Resource{Namespace: "dev", Group: "G", Service: "a"}, false},
		{"public:*:config/*", Config("", "G", "a"), true},
		{":*:config/*", Config("public", "G", "a"), true},

		// Without a kind, a permission covers both.
		{"*", Config("dev", "G", dubbo), true},
		{"dev:*", Config("dev", "G", dubbo), true},
		{"dev:*:*", Config("dev", "G", dubbo), true},
		{"dev:G:*", Config("dev", "G", "a"), true},
		{"dev:G:*", Config("dev", "H", "a"), false},

		// A wildcard in a request needs one in the permission.
		{"dev:*:config/*", Config("dev", Any, Any), true},
		{"dev:G:config/*", Config("dev", Any, Any), false},
		{"dev:*:config/a*", Config("dev", "G", Any), false},
		{"dev:*:*", Config(Any, Any, Any), false},

		// A colon in a name belongs to that name.
		{"dev:G:config/" + dubbo, Config("dev", "G", dubbo), true},
		{"dev:G:config/com.shop.Orders:*", Config("dev", "G", dubbo), true},
		{"dev:G:config/com.shop.Orders:*", Config("dev", "G", "com.shop.Users:1.0"), false},
		{"*:config/*", Config("dev", "G", dubbo), true},
		{"*:config/com.shop.Orders:*", Config("dev", "G", dubbo), true},
		{"*:config/com.shop.Users:*", Config("dev", "G", dubbo), false},
		{"prod*:config/*", Config("dev", "G", dubbo), false},
		{"dev:G:H:*", Config("dev", "G:H", "a"), true},
		{"dev:G:*", Config("dev", "G:H", "a"), false},
		{"dev:*:*", Config("dev:x", "G", "a"), false},
		{"*:G:*", Config("dev", "H", "a:G:b"), false},
		{"dev:*:config/a", Config("dev", "G", "secret:config/a"), false},
	} {
		if got := Covers(tc.pattern, tc.r); got != tc.want {
			t.Errorf("%q covers %+v: %t", tc.pattern, tc.r, got)
		}
	}
}

func TestCovers_NamingPermissionCoversNoConfiguration(t *testing.T) {
	t.Parallel()
	names := []string{"dev", "G", "a", "", Any, "naming/a", "naming/*", "G:naming/a", "a:naming/a", ":naming/", "a:b"}
	for _, pattern := range []string{"*:*:naming/*", "dev:G:naming/a", "dev:G:naming/a:*", "*:naming/*", "*naming/*",
		"dev:*naming/a", "*:*:*naming/*", "*:*:naming/*:config/*", "naming/*"} {
		for _, namespace := range names {
			for _, group := range names {
				for _, dataID := range names {
					if r := Config(namespace, group, dataID); Covers(pattern, r) {
						t.Fatalf("%q covers %+v", pattern, r)
					}
				}
			}
		}
	}
}

func TestAPIToken_CoversNoConfiguration(t *testing.T) {
	w := newWorld(t)
	mint := func(name string, signs bool) string {
		token := account.APIToken{Name: name, Signs: signs, Namespaces: []string{account.AllNamespaces}, Action: "rw",
			Expires: w.clock.Add(time.Hour).UnixMilli()}
		secret := w.Mint(&token)
		w.apply(t, command.TokenCreate{Token: token})
		return secret
	}
	secret, key := mint("bearer", false), mint("key", true)
	id, err := w.prove(Credentials{Token: secret})
	if err != nil {
		t.Fatal(err)
	}
	login, _, err := w.Issue(id)
	if err != nil {
		t.Fatal(err)
	}
	for form, c := range map[string]Credentials{
		"secret": {Token: secret}, "password": {User: "bearer", Password: secret}, "login": {Token: login},
		"signature": signed("key", key, w.clock, "@@G@@orders"),
	} {
		for _, action := range []Action{Read, Write} {
			if err := w.try(c, action, Service(orders)); err != nil {
				t.Errorf("%s, %c on the service: %v", form, action, err)
			}
			if err := w.try(c, action, Config("dev", "G", "orders")); !errors.Is(err, ErrDenied) {
				t.Errorf("%s, %c on the configuration of the same name: %v", form, action, err)
			}
		}
	}
	for _, c := range []Credentials{{Token: secret}, signed("key", key, w.clock, "")} {
		if err := w.try(c, Read, Config(Any, Any, Any)); !errors.Is(err, ErrDenied) {
			t.Errorf("all configurations: %v", err)
		}
	}
}

func TestKind_UnknownIsRefusedToEverybody(t *testing.T) {
	w := newWorld(t)
	r := Resource{Namespace: "dev", Group: "G", Service: "a", Kind: KindAI + 1}
	for _, pattern := range []string{"*", "dev:*", "dev:G:config/*"} {
		if Covers(pattern, r) {
			t.Errorf("%q covers it", pattern)
		}
	}
	token := account.APIToken{Name: "all", Namespaces: []string{account.AllNamespaces}, Action: "rw", ConfigAction: "rw",
		Expires: w.clock.Add(time.Hour).UnixMilli()}
	secret := w.Mint(&token)
	w.apply(t, command.TokenCreate{Token: token})
	if err := w.try(Credentials{Token: secret}, Read, r); !errors.Is(err, ErrDenied) {
		t.Errorf("an API token: %v", err)
	}
	if Allowed(&account.Accounts{Bindings: []account.RoleBinding{{Role: account.RoleAdmin, User: "root"}}}, "root", r, Read) {
		t.Error("an administrator may read it")
	}
}
