package permcheck

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

var cluster = New(Namespace{"dev", "dev"}, Namespace{"prod", "Production"}, Namespace{"7f3a", "测试：一"}, Namespace{"eu", "EU: west"},
	Namespace{"a1", "Twin"}, Namespace{"a2", "Twin"}, Namespace{" odd", ""}, Namespace{"b1", "shop"}, Namespace{"shop", ""})

func TestCheck_Accepts(t *testing.T) {
	for _, resource := range []string{
		"*", "*:*", "*:*:*", ":*:*", "public:*:*", "prod:*", "prod*", "dev:G*", "*:naming/a", "*:config/*", "*:config/a:b", "d*:naming/*",
		"dev:*:naming/providers:com.shop.Orders:1.0:", "dev:dubbo:config/com.shop.Orders:1.0::provider:shop", "dev:G:H:*",
		"dev:*:*.yaml", "dev:*:c*", "dev:*:*/a", "dev:*:naming/a$b", " odd:*:*", "*order*", "dev:*:naming/" + strings.Repeat("a", 512) + "*",
	} {
		if warning, refusal := cluster.Check(resource); warning != "" || refusal != nil {
			t.Errorf("%q: %q, %v", resource, warning, refusal)
		}
	}
}

func TestCheck_Refuses(t *testing.T) {
	for _, tc := range []struct{ resource, cause, suggestions string }{
		{"Production:*:*", "with the id prod,", "prod:*:*"},
		{"Production", "with the id prod,", "prod:*:*"},
		{"测试：一:G:config/a", "with the id 7f3a,", "7f3a:G:config/a"},
		{"EU: west:*:*", "with the id eu,", "eu:*:*"},
		{"Twin:*:*", "with the id a1 or a2,", ""},
		{"dev", "no group and no name", "dev:*:*"},
		{"order.yaml", "no group and no name", ""},
		{"dev:DEFAULT_GROUP", "no name after the group", "dev:DEFAULT_GROUP:*"},
		{"dev:config/a.yaml", "no group", "dev:*:config/a.yaml"},
		{"*:naming/a:b", "no group", "*:*:naming/a:b"},
		{"dev::*", "group is empty", "dev:*:*"},
		{"dev:*:", "name is empty", "dev:*:*"},
		{"dev:*:config/", "dataId is empty", "dev:*:config/*"},
		{"dev:*:mcp/weather", "none of", "dev:*:ai/weather"},
		{"dev:*:config", "none of", "dev:*:config/*"},
		{"dev:*:configs/*", "none of", "dev:*:config/*"},
		{"dev:*:Naming/a", "none of", "dev:*:naming/a"},
		{"dev:*:other/a", "none of", ""},
		{"dev:config:a.yaml", "none of", "dev:*:config/a.yaml"},
		{"dev:DEFAULT_GROUP:order.yaml", "none of", "dev:DEFAULT_GROUP:config/order.yaml"},
		{"dev:G:orders", "none of", "dev:G:naming/orders dev:G:config/orders"},
		{"dev：*：*", "full-width", "dev:*:*"},
		{"dev:*：*", "full-width", "dev:*:*"},
		{"dev：*:*", "full-width", "dev:*:*"},
		{"dev:＊:*", `the group "＊"`, "dev:*:*"},
		{"dev:*:* ", "ends with a space", "dev:*:*"},
		{" dev:*:*", "ends with a space", "dev:*:*"},
		{"dev:*:*\u200b", "invisible", "dev:*:*"},
		{"dev : * : *", "beside a colon", "dev:*:*"},
		{"dev:*:config/a/b", `the dataId "a/b"`, ""},
		{"dev:*:naming/订单", `the service name "订单"`, ""},
		{"a.b:*:config/*", `no configuration has the namespace "a.b"`, ""},
		{"dev:a@@b:naming/*", `the group "a@@b"`, ""},
		{"dev:*:config/" + strings.Repeat("a", 257), "limit of 256", ""},
		{"console/users", "administrators", ""},
	} {
		_, refusal := cluster.Check(tc.resource)
		if refusal == nil {
			t.Errorf("%q is accepted", tc.resource)
		} else if !strings.Contains(refusal.Cause, tc.cause) || !slices.Equal(refusal.Suggestions, strings.Fields(tc.suggestions)) ||
			!errors.Is(refusal, registry.ErrInvalid) || !strings.HasSuffix(refusal.Error(), Form) {
			t.Errorf("%q: %v", tc.resource, refusal)
		}
	}
}

func TestCheck_Warns(t *testing.T) {
	for resource, want := range map[string]string{
		"staging:*:*":       `No namespace has the id "staging", so it allows nothing until there is one.`,
		"PROD:*:*":          `until there is one. Did you mean "prod:*:*"?`,
		"production:*:*":    `until there is one. Did you mean "prod:*:*"?`,
		"＊:*:*":             `Did you mean "*:*:*"?`,
		"pub*:*:*":          "matches no existing namespace, so it allows nothing until there is one.",
		"dev:naming/*":      `in such a group. Did you mean "dev:*:naming/*"?`,
		"dev:config/*":      `in such a group. Did you mean "dev:*:config/*"?`,
		"*:naming/a:*":      `in such a group. Did you mean "*:*:naming/a:*"?`,
		"dev:*:naming/G@@a": `Did you mean "dev:G:naming/a"?`,
		"shop:*:*":          "with the id b1, which the permission does not cover.",
	} {
		if warning, refusal := cluster.Check(resource); refusal != nil || !strings.HasSuffix(warning, want) {
			t.Errorf("%q: %q, %v", resource, warning, refusal)
		}
	}
}

func TestUnusable(t *testing.T) {
	named := apiv1.Permission{Role: "b", Resource: "Production:*:*", Action: "r"}
	got := Unusable([]apiv1.Role{
		{Name: "a", Permissions: []apiv1.Permission{{Role: "a", Resource: "prod:*:*"}, {Role: "a", Resource: "later:*:*"}}},
		{Name: "b", Permissions: []apiv1.Permission{named}},
	}, []apiv1.Namespace{{ID: "prod", NamespaceSpec: apiv1.NamespaceSpec{Name: "Production"}}})
	if len(got) != 1 || got[0].Permission != named || !slices.Equal(got[0].Refusal.Suggestions, []string{"prod:*:*"}) {
		t.Errorf("%+v", got)
	}
}

func TestCheck_MCPServersAndAgentsAreInTheDefaultGroup(t *testing.T) {
	for _, resource := range []string{"dev:*:ai/acme/weather", "dev:DEFAULT_GROUP:ai/plan 2", "*:*:ai/*", "*:ai/a"} {
		if warning, refusal := cluster.Check(resource); refusal != nil || warning != "" {
			t.Errorf("%q: %q %v", resource, warning, refusal)
		}
	}
	if _, refusal := cluster.Check("dev:SHOP:ai/weather"); refusal == nil || !strings.Contains(refusal.Cause, "must be DEFAULT_GROUP") {
		t.Errorf("another group: %v", refusal)
	}
}

func TestBypasses_NeedAConfigurationThatBothPermissionsCover(t *testing.T) {
	for resource, shared := range map[string]bool{
		"prod:*:*": true, "*": true, "prod:*": true, "*:SHOP:config/a*": true, "prod:SHOP:config/orders.yaml": true, "*:config/a": true,
		"prod:*:naming/*": false, "prod:*:ai/*": false, "dev:*:*": false, "dev:*": false, "*:OTHER:*": false, ":SHOP:*": false,
	} {
		got := Bypasses([]apiv1.Role{
			{Users: []string{"ann", "bob"}, Permissions: []apiv1.Permission{{Resource: "prod:SHOP:config/*", Action: "rd"}, {Resource: "*", Action: "r"}}},
			{GroupUsers: []string{"ann", "cat"}, Permissions: []apiv1.Permission{{Resource: resource, Action: "rw"}}},
		})
		if found := len(got) == 1 && got[0].User == "ann"; found != shared || len(got) > 1 {
			t.Errorf("%s: %+v", resource, got)
		}
	}
	if !ShareConfig(":*:*", "public:SHOP:config/a") {
		t.Error("the spellings of the default namespace are kept apart")
	}
}
