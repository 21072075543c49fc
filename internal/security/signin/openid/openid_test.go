package openid

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

func TestState_IsBoundToKeyFlowAndTime(t *testing.T) {
	now, f := time.Unix(1_800_000_000, 0), newFlow("key")
	text := f.state(4711, now)
	if s, ok := openState("key", text, now.Add(flowTTL-time.Second)); !ok || s != (state{4711, f.id(), false}) {
		t.Errorf("%+v, %t", s, ok)
	}
	if s, _ := openState("key", text, now.Add(flowTTL)); !s.expired {
		t.Error("it does not expire")
	}
	for key, text := range map[string]string{"other": text, "key": "9" + text, "": flow{"", f.secret}.state(0, now)} {
		if _, ok := openState(key, text, now); ok {
			t.Errorf("the key %q opens %s", key, text)
		}
	}
}

func TestClaims_AreFoundByNameOrPath(t *testing.T) {
	var all claims
	if err := json.Unmarshal([]byte(`{"https://example.com/groups":["a"],"realm_access":{"roles":["a",7]},
		"resource_access":{"my.client":{"roles":"a"}}}`), &all); err != nil {
		t.Fatal(err)
	}
	for _, claim := range []string{"https://example.com/groups", "realm_access.roles", "resource_access.my.client.roles"} {
		if p, err := all.profile(Settings{GroupsClaim: claim}, "1"); err != nil || len(p.Groups) != 1 || p.Groups[0].Name != "a" {
			t.Errorf("%s: %+v, %v", claim, p, err)
		}
	}
}

func TestSettings_RefuseAnIssuerThatOthersCanForge(t *testing.T) {
	for issuer, valid := range map[string]bool{"https://id.example.com/a/": true, "http://127.0.0.1:9000": true, "http://id.example.com": false,
		"id.example.com": false, "https://a:b@id.example.com": false, "http://localhost.example.com": false} {
		if err := (Settings{Issuer: issuer, ClientID: "a"}).Validate(); (err == nil) != valid || err != nil && !strings.Contains(err.Error(), "--oidc-issuer") {
			t.Errorf("%s: %v", issuer, err)
		}
	}
}
