package configmsg

import "testing"

func TestSigned_NamesWhatTheFullRequestWould(t *testing.T) {
	for _, tc := range []struct{ kind, body, tenant, group string }{
		{TypePublish, `{"content":"\"tenant\":\"x\\","additionMap":{"group":"x"},"tag":"tenant","tenant" : "pr\u006fd","group":"g"}`, "prod", "g"},
		{TypePublish, `{"tenant":"a","tenant":"b","group":null}`, "b", ""},
		{TypeListen, `{"tenant":"x","configListenContexts": [ {"group":"g","tenant":"a"},{"tenant":"b"}]}`, "a", ""},
		{TypeListen, `{"configListenContexts":[{"group":"g"},{"tenant":"b"}]}`, "", ""},
		{TypeFuzzyWatch, `{"groupKeyPattern":"prod\u003e\u003e*>>*"}`, "prod", ""},
		{TypeFuzzyWatch, `{"groupKeyPattern":">>*>>*"}`, "public", ""},
		{TypePublish, `{"tenant":"cut\`, "", ""},
	} {
		if tenant, group := Signed(tc.kind, []byte(tc.body)); tenant != tc.tenant || group != tc.group {
			t.Errorf("%s: %q and %q, want %q and %q", tc.body, tenant, group, tc.tenant, tc.group)
		}
	}
}
