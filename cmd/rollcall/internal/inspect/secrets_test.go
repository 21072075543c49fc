package inspect_test

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestTables_MaskPasswordsInMetadataUntilAsked(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Must("register orders 10.0.0.1:80 -m userpassword=hunter1 -m zone=east" + lasting)
		s.Must("set orders 10.0.0.1:80 -m userpassword=hunter2")
		s.Must("services set orders -m db=mysql://app:hunter3@db")
		c.Sync()
		for _, line := range []string{"instances orders --show-metadata", "instances orders", "service orders", "overrides orders"} {
			if r := s.Exec(line); r.Code != 0 || strings.Contains(r.Stdout, "hunter") || !strings.Contains(r.Stderr, "--show-secrets") {
				t.Errorf("%s: %+v", line, r)
			}
			for _, asked := range []string{" --show-secrets", " -o json"} {
				if r := s.Exec(line + asked); !strings.Contains(r.Stdout, "hunter2") || strings.Contains(r.Stderr, "masked") {
					t.Errorf("%s%s: %+v", line, asked, r)
				}
			}
		}
		if listed := s.Must("instances orders --show-metadata"); !strings.Contains(listed, "zone=east") {
			t.Errorf("other metadata is masked too:\n%s", listed)
		}
		if hosts, err := c.Leader().List("orders"); err != nil || len(hosts) != 1 || hosts[0].Metadata["userpassword"] != "hunter2" {
			t.Errorf("a client gets %+v: %v", hosts, err)
		}
	})
}

func TestConsumers_IsAnAliasOfSubscribers(t *testing.T) {
	s := clitest.New(t, commands)
	if help := s.Must("consumers --help"); help != s.Must("subscribers --help") {
		t.Errorf("consumers is another command:\n%s", help)
	}
}
