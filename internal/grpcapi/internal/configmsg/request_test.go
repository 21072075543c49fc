package configmsg

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestDecode_BoundsLists(t *testing.T) {
	for field, element := range map[string]string{"configListenContexts": "{}", "receivedGroupKeys": `""`} {
		body := func(n int) []byte {
			return []byte(`{"` + field + `":[` + strings.Repeat(element+",", n-1) + element + `]}`)
		}
		if r, err := Decode(body(MaxElements)); err != nil || len(r.Watches)+len(r.Received) != MaxElements {
			t.Errorf("%s at the limit: %v", field, err)
		}
		if _, err := Decode(body(MaxElements + 1)); err == nil || !strings.Contains(err.Error(), field+" has more than 10000") {
			t.Errorf("%s beyond the limit: %v", field, err)
		}
	}
}

// Decode accepts only JSON, reads from it what encoding/json does, and what it has read survives a response.
func FuzzConfigRequest(f *testing.F) {
	for _, seed := range []string{
		``, `null`, `{"content":{"a":1}}`, `{"content":"a"} x`, "{\"content\":\"\xff\\ud800\\u0000\"}",
		`{"dataId":"a","group":"g","tenant":null,"content":"名\r\n","casMd5":0,"additionMap":{"type":null,"tag":"x"}}`,
		`{"listen":"False","configListenContexts":[{"dataId":"a","md5":null},{}]}`,
		`{"groupKeyPattern":"public>>*>>*","receivedGroupKeys":["a+g"],"watchType":"WATCH","initializing":true}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		r, err := Decode(body)
		if err != nil {
			if !errors.Is(err, registry.ErrInvalid) || len(err.Error()) > 100 {
				t.Fatalf("error %q", err)
			}
			return
		}
		if len(body) > 0 && !json.Valid(body) || !utf8.ValidString(r.Content) {
			t.Fatalf("accepted %q as %q", body, r.Content)
		}
		var plain map[string]any
		if json.Unmarshal(body, &plain) == nil && utf8.Valid(body) {
			if want, is := plain["content"].(string); is && r.Content != want {
				t.Fatalf("content %q, want %q", r.Content, want)
			}
		}
		var got struct {
			Content        string
			ChangedConfigs []configservice.Name
		}
		found := Found(&config.Version{}, "text", Quote(r.Content))
		err = errors.Join(json.Unmarshal(append(found.Body, found.More[0]...), &got),
			json.Unmarshal(Changed([]configservice.Name{{}, r.Name}).Body, &got))
		if err != nil || got.Content != r.Content || got.ChangedConfigs[1] != r.Name {
			t.Fatalf("responses hold %+v, %v", got, err)
		}
	})
}
