package configs

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestAppNames_MarkAGuess(t *testing.T) {
	names := appNames{list: func() []apiv1.Application {
		return []apiv1.Application{
			{Name: "cart", Hosts: []string{"127.0.0.2", "127.0.0.3"}},
			{Name: "orders", Hosts: []string{"127.0.0.3"}},
		}
	}}
	for _, c := range []struct{ reported, host, dataID, want string }{
		{"shop", "127.0.0.2", "a.yaml", "shop"},
		{"", "127.0.0.2", "a.yaml", "cart (guessed)"},
		{"", "127.0.0.3", "orders.yaml", "orders (guessed)"},
		{"", "127.0.0.3", "a.yaml", ""},
	} {
		if got := names.of(c.reported, c.host, c.dataID); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
