package api

import (
	"encoding/json"
	"net/http"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestStatus_TakesTheFirstNodeWithTheBestView(t *testing.T) {
	addrs := map[string]string{"dead": nobody}
	addrs["refusing"], _ = node(t, refuse(http.StatusForbidden, "forbidden"))
	addrs["busy"], _ = node(t, refuse(http.StatusServiceUnavailable, apiv1.CodeNotReady))
	for _, s := range []apiv1.Status{
		{ID: "led", ClusterID: "a", Ready: true, Leader: "led"},
		{ID: "other", ClusterID: "a", Ready: true, Leader: "led"},
		{ID: "cut", ClusterID: "a", Ready: true},
		{ID: "foreign", ClusterID: "b", Ready: true, Leader: "foreign"},
		{ID: "starting"},
		{ID: "removed", Condition: "removed", Leader: "led"},
		{ID: "behind", ClusterID: "old", Condition: "left_behind"},
	} {
		addrs[s.ID], _ = node(t, func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(s) })
	}
	for _, c := range []struct {
		nodes  []string
		want   string
		passed []string
	}{
		{[]string{"led", "cut", "other"}, "led", nil},
		{[]string{"cut"}, "cut", nil},
		{[]string{"cut", "led", "other"}, "led", []string{"cut"}},
		{[]string{"starting", "starting", "led"}, "led", []string{"starting"}},
		{[]string{"dead", "removed", "busy", "starting", "led"}, "led", []string{"removed", "starting"}},
		{[]string{"removed", "cut", "starting"}, "cut", []string{"removed"}},
		{[]string{"starting", "refusing", "removed", "dead"}, "starting", nil},
		{[]string{"behind", "removed"}, "behind", nil},
		{[]string{"behind", "led"}, "led", []string{"behind"}},
		{[]string{"cut", "foreign"}, "cut", nil},
	} {
		var cfg Config
		for _, name := range c.nodes {
			cfg.Addrs = append(cfg.Addrs, addrs[name])
		}
		client := connect(t, cfg)
		got, passed, err := client.Status(t.Context())
		var ids []string
		for _, s := range passed {
			ids = append(ids, s.ID)
		}
		if err != nil || got.ID != c.want || !slices.Equal(ids, c.passed) {
			t.Errorf("%v: %s after %v, %v; want %s after %v", c.nodes, got.ID, ids, err, c.want, c.passed)
		}
		var later apiv1.Status
		if err := client.Get(t.Context(), Path("status"), nil, &later); err != nil || later.ID != c.want {
			t.Errorf("%v: a later request went to %q, %v", c.nodes, later.ID, err)
		}
	}
}
