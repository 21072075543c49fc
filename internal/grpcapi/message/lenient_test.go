package message

import (
	"encoding/json"
	"testing"
)

func TestText_ReadsEscapesAsAStringDoes(t *testing.T) {
	for _, literal := range []string{
		`"a\nb\"c\\d\/"`, `"\u540d\ud83d\ude00"`, `"a\ud83db"`, `"\ude00\ud83d\u0041z"`, `"z\ud83d"`, "\"a\xff\xfeb\\t\"",
		`"a\qb"`, `"a\u12"`, `"a\n`,
	} {
		var got Text
		var want string
		gotErr := json.Unmarshal([]byte(literal), &got)
		wantErr := json.Unmarshal([]byte(literal), &want)
		if string(got) != want || (gotErr == nil) != (wantErr == nil) {
			t.Errorf("%q: %q, %v; want %q, %v", literal, got, gotErr, want, wantErr)
		}
	}
}
