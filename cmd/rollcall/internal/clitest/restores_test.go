package clitest_test

import (
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// atSite runs a test on one node with accounts, and without applications. tweak may be nil.
func atSite(t *testing.T, tweak func(*server.Options), test func(*site)) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) { test(openSite(t, 1, tweak)) })
}

func (s *site) says(line string, code int, pattern string) {
	s.T.Helper()
	twoSites{Shell: s.Shell}.says(line, code, pattern)
}

func (s *site) wantTokens(want ...string) {
	s.T.Helper()
	if got := strings.Fields(s.Must("tokens -o name")); strings.Join(got, ",") != strings.Join(want, ",") {
		s.T.Errorf("the tokens are %v, want %v", got, want)
	}
}

// replaceLeakedToken saves old.rcbak with the token leaked, and then replaces that token by renewed.
func (s *site) replaceLeakedToken() {
	s.Must("tokens create leaked prod r")
	s.Must("backup save old.rcbak")
	s.Must("tokens revoke leaked --yes")
	s.Must("tokens create renewed prod r")
}

// restore returns the undo line that the command has printed.
func (s *site) restore(arguments string) (undo string) {
	s.T.Helper()
	r := s.Exec(strings.TrimSpace("backup restore --yes " + arguments))
	printed := regexp.MustCompile(`to undo: rollcall (.*)`).FindStringSubmatch(r.Stderr)
	if r.Code != cli.ExitOK || printed == nil {
		s.T.Fatalf("the restore has ended with %+v", r)
	}
	time.Sleep(time.Second) // the next undo file gets another name
	return printed[1]
}

func TestRestore_OfTheOwnBackupReplacesAccountsOnlyOnRequest(t *testing.T) {
	for flags, want := range map[string]string{
		"":                        "renewed",
		"--exact --keep-accounts": "renewed",
		"--exact":                 "leaked",
		"--keep-accounts=false":   "leaked",
	} {
		t.Run(flags, func(t *testing.T) {
			atSite(t, nil, func(s *site) {
				s.replaceLeakedToken()
				undo := s.restore("old.rcbak " + flags)
				s.wantTokens(want)
				if strings.Contains(undo, "--keep-accounts=false") != (want == "leaked") {
					s.T.Errorf("the undo line is %s", undo)
				}
				s.Must("backup verify --live old.rcbak")
				s.Must(undo + " --yes")
				s.wantTokens("renewed")
				s.says("backup verify --live old.rcbak --keep-accounts=false", cli.ExitDiffers, "accounts")
			})
		})
	}
}

func TestRestore_OverTheAPIKeepsAccountsWithoutAParameter(t *testing.T) {
	for query, want := range map[string]string{"": "renewed", "?keepAccounts=": "renewed", "?keepAccounts=false": "leaked", "?exact=true": "leaked"} {
		t.Run(query, func(t *testing.T) {
			atSite(t, nil, func(s *site) {
				s.replaceLeakedToken()
				file, err := os.ReadFile("old.rcbak")
				if err != nil {
					s.T.Fatal(err)
				}
				s.call("admin", http.MethodPost, "/api/v1/backup/restore"+query, string(file), "Content-Type: application/octet-stream")
				s.wantTokens(want)
			})
		})
	}
}

func TestRestore_OfAnotherClusterBringsItsAccountsAndIsUndone(t *testing.T) {
	atSite(t, nil, func(s *site) {
		other := " --addr " + s.cluster.StartNeighbour(1, shortLogins).Members()[0].HTTP
		time.Sleep(time.Second)
		s.Must("tokens create theirs prod r" + other)
		s.Must("backup save other.rcbak" + other)
		s.Must("tokens create ours prod r")
		s.Must(drafted[0])

		s.says("backup restore other.rcbak --allow-foreign", cli.ExitFailure, "drops 1 draft")
		undo := s.restore("other.rcbak --allow-foreign")
		s.wantTokens("theirs")
		if drafts := s.Must("configs drafts -A -o name"); drafts != "" {
			s.T.Errorf("these drafts have stayed: %s", drafts)
		}
		s.Must(undo + " --yes")
		s.wantTokens("ours")
	})
}

func TestRestore_KeepsDraftsAndOutdatesThoseWhoseKeysItChanges(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.Must("backup save old.rcbak")
		s.write("later.yaml", "pool: 77\n")
		s.Must("configs set orders.yaml -f later.yaml -n prod")
		s.Must("configs set common.yaml -f later.yaml -n prod --draft")
		s.Must(drafted[0])

		twoSites{Shell: s.Shell}.neverSays("backup restore old.rcbak --yes", "draft")
		s.Must("configs approve " + draftID(s.Shell) + " -n prod --yes")
		s.says("configs approve "+draftID(s.Shell)+" -n prod --yes", cli.ExitFailure, "orders.yaml has changed since the draft was made")
		s.says("configs get orders.yaml -n prod", 0, regexp.QuoteMeta(presentText))
	})
}

func TestRestore_DuringAnUpgradeKeepsAccountsAndWarnsOfDrafts(t *testing.T) {
	atSite(t, func(o *server.Options) { o.MaxFeatureLevel = command.LevelKeptDrafts - 1 }, func(s *site) {
		s.replaceLeakedToken()
		s.Must(drafted[0])
		s.says("backup restore old.rcbak --yes", 0, "(?s)drops 1 draft .*dropped 1 draft ")
		s.wantTokens("renewed")
	})
}

func TestRestore_KeepsARunningStandingDrainWhileTheLogIsAhead(t *testing.T) {
	var ahead atomic.Int64
	withClock := func(o *server.Options) {
		o.WallClock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}
	atSite(t, withClock, func(s *site) {
		s.Must("drain -m zone=a -n prod --for 1h --yes")
		s.Must("backup save old.rcbak")
		s.Must("undrain -m zone=a -n prod")
		for _, offset := range []time.Duration{24 * time.Hour, 0} {
			ahead.Store(int64(offset))
			time.Sleep(10 * time.Second) // until the node trusts the jump
			s.Must("namespaces set prod")
		}
		if lead := time.Until(time.UnixMilli(s.cluster.Leader().Node.State().LastTime())); lead < 2*time.Hour {
			s.T.Fatalf("the log is only %v ahead", lead)
		}

		s.says("backup restore old.rcbak --exact --yes", 0, "set +the standing drain prod/metadata.zone=a")
		s.says("overrides -n prod", 0, "metadata.zone=a")
	})
}
