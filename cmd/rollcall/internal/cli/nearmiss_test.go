package cli

import "testing"

func TestResembles(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"PROD", "prod"}: true, {"prodd", "prod"}: true, {"pro", "prod"}: true, {"prud", "prod"}: true, {"pord", "prod"}: true, {"dev_a", "dev-a"}: true,
		{"team-b", "team-a"}: false, {"test1", "test2"}: false, {"test2", "test"}: false, {"qa", "qb"}: false, {"east", "west"}: false, {"prod-eu", "prod"}: false,
	} {
		if got := Resembles(pair[0], pair[1]); got != want {
			t.Errorf("%q: %t", pair, got)
		}
	}
}
