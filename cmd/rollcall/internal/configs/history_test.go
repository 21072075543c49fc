package configs

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// asSDK publishes at the last node, which does not lead. Unlike `configs set` it sends equal contents too.
func (s shell) asSDK(dataID string, contents ...string) {
	s.T.Helper()
	for _, content := range contents {
		a, err := s.nodes[2].Call("POST", "/nacos/v1/cs/configs?tenant="+s.namespace+"&group="+group+"&dataId="+dataID+"&content="+content, "")
		if err != nil || a.Status != http.StatusOK {
			s.T.Fatalf("publish %s: %+v, %v", dataID, a, err)
		}
	}
}

func (s shell) changes(flags string) (names string) {
	s.T.Helper()
	var entries []apiv1.ConfigChangeEntry
	if err := json.Unmarshal([]byte(s.Must("configs changes -o json "+flags)), &entries); err != nil {
		s.T.Fatal(err)
	}
	for _, e := range entries {
		names += e.DataID
	}
	return names
}

func lookingBack(s shell) {
	s.asSDK("a", "good", "bad", "bad")
	s.asSDK("b", "1")
	s.prints("configs diff a", cli.ExitDiffers, "-good", "+bad")
	s.Must("configs rollback a --reason TICKET-7")
	s.serves(group, "a", "good")
	good := s.nodes[0].Node.State().Configs().Get(config.NewKey(s.namespace, group, "a")).Versions[0].Revision
	s.prints("configs history a", 0, "repeated", fmt.Sprint("rolled back to ", good), "TICKET-7")
	s.set("b --gray-ips 127.0.0.9", "2")
	s.Must("configs promote b beta --allow lost-canary")
	s.prints("configs history b", 0, "promoted beta")

	for flags, want := range map[string]string{
		"--since 1d": "bbbabaa", "--repeats --author 127.0.0.1": "bbbabaaa", "--limit 4": "bbba",
		"--until 1h": "", "--since 2999-01-01T00:00Z": "", "--author ann": "", "-g other": "",
	} {
		if got := s.changes(flags); got != want {
			s.T.Errorf("%s lists %q, want %q", flags, got, want)
		}
	}
	s.Fails("configs changes --since yesterday", cli.ExitUsage, "--since")
	s.Fails("configs changes --since 1h --until 2h", cli.ExitUsage, "lies before")
	_, diff, _ := strings.Cut(s.prints("configs changes", 0, "TICKET-7").Stderr, "To see a change: rollcall ")
	s.prints(strings.TrimSpace(diff), cli.ExitDiffers, "-1", "+2")

	s.prints("configs --sort time", 0, "REVISION")
	if got := s.Must("configs --sort time -o json"); strings.Index(got, `"b"`) > strings.Index(got, `"a"`) {
		s.T.Errorf("the last changed is not first: %s", got)
	}
	s.Must("configs delete b")
	s.prints("configs --deleted", 0, "127.0.0.1")
}

func trimming(s shell) {
	versions := func(dataID string) int {
		return len(s.nodes[2].Node.State().Configs().Get(config.NewKey(s.namespace, group, dataID)).Versions)
	}
	s.asSDK("a", "1", "2", "3", "4")
	s.asSDK("b", "1", "2", "3")
	s.prints("configs trim --yes", 0, "Nothing to trim in the whole cluster")
	s.Fails("configs trim --namespace= --yes", cli.ExitUsage, "-n is empty")
	s.Fails("configs trim a --namespace= --yes", cli.ExitUsage, "-n is empty")
	s.Fails("configs trim c --yes", cli.ExitNotFound, "does not exist")
	s.Fails("configs trim -n typo --yes", cli.ExitNotFound, "has no configurations")
	s.asSDK("gone", "1")
	s.Must("configs delete gone --yes")
	s.prints("configs trim --dry-run -n "+s.namespace, 0, "1 deleted configurations")
	s.Must("configs delete gone --purge --yes")
	s.prints("configs trim --dry-run -n "+s.namespace, 0, "remove 3 versions")
	if r := s.Exec("configs trim a"); r.Code == 0 || versions("a") != 4 {
		s.T.Errorf("without a confirmation %d versions are left: %+v", versions("a"), r)
	}
	s.prints("configs trim a --yes", 0, "Removed 2 versions")
	s.Must("configs rollback a")
	s.serves(group, "a", "3")
	if versions("b") != 3 {
		s.T.Errorf("another key is left %d versions", versions("b"))
	}

	// The leader's bound reaches every replica, also for a write that a follower forwards.
	if a, err := s.nodes[0].Call("PATCH", "/api/v1/quota?namespace="+s.namespace, `{"configBytes":4000}`, "Content-Type: application/json"); err != nil || a.Status != http.StatusOK {
		s.T.Fatalf("%+v, %v", a, err)
	}
	s.asSDK("b", "4", "5", "6", "7", "8")
	if got := versions("a") + versions("b"); got != 7 {
		s.T.Errorf("%d versions are stored under the quota, want 7", got)
	}
}
