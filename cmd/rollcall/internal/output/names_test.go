package output

import (
	"strings"
	"testing"
)

func TestNames_AreSafeForXargs(t *testing.T) {
	for name, want := range map[[2]string]string{
		{"", "providers:a.B$C:*:订单"}: "providers:a.B$C:*:订单",
		{"", "two words"}:            "'two words'",
		{"", `it's "so"`}:            `'it'\''s "so"'`,
		{"", "a\nb\x1b[2J"}:          `'a\nb\x1b[2J'`,
		{"", "--purge"}:              "-- --purge",
		{"my service", "-y"}:         "-- 'my service' -y",
	} {
		var out strings.Builder
		err := Printer{W: &out, Format: Names}.Print(nil, func(t *Text) {
			t.Row("HEADER")
			t.Name(name[0], name[1])
			t.Name(name[0], name[1])
			t.Name("")
		})
		if err != nil || out.String() != want+"\n" {
			t.Errorf("%q: got %q, %v", name, &out, err)
		}
	}
}
