package releases

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// v1Compat is the Nacos release whose v1 responses are recorded. It was the default up to 1.4.0.
const v1Compat = "1.4"

// site is a cluster of this build that must have the contents of a fixture.
type site struct {
	*cluster.Cluster
	t       *testing.T
	fixture *fixture
	stdout  *os.File // of all nodes
}

// stored returns the stopped nodes of a fixture, after one of its two ends.
func stored(t *testing.T, f *fixture, end string) *site {
	dirs, err := fs.Sub(f.files, end)
	must(t, err)
	return newSite(t, f, dirs, f.size)
}

// empty returns the stopped nodes of a new cluster.
func empty(t *testing.T, f *fixture, nodes size) *site {
	return newSite(t, f, fstest.MapFS{}, nodes)
}

func newSite(t *testing.T, f *fixture, dirs fs.FS, nodes size) *site {
	stdout, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	must(t, err)
	t.Cleanup(func() { stdout.Close() })
	c := cluster.FromStored(t, dirs, int(nodes), func(o *server.Options) {
		o.Auth = true
		o.V1Compat = v1Compat
		o.SessionTTL = 10 * time.Minute // the recorded gRPC clients never come back
		o.Stdout = stdout
		o.AdjustRaft = delayLeaderJobs
	})
	return &site{Cluster: c, t: t, fixture: f, stdout: stdout}
}

// delayLeaderJobs lets start see a node that is ready before a job has raised its level. Work takes no virtual time.
func delayLeaderJobs(o *raftnode.Options) {
	for i, job := range o.LeaderJobs {
		o.LeaderJobs[i] = func(ctx context.Context, term uint64) {
			time.Sleep(200 * time.Millisecond)
			job(ctx, term)
		}
	}
}

// start starts nodes together, and checks the level of each when it first is ready.
func (s *site) start(members ...*cluster.Member) {
	s.t.Helper()
	starting := map[*cluster.Member]bool{}
	for _, m := range members {
		m.Start()
		starting[m] = true
	}
	s.Until("Raft ready on the started nodes", func() bool {
		for m := range starting {
			if m.Node.Raft().Ready() != nil {
				continue
			}
			delete(starting, m)
			level := m.Node.State().FeatureLevel()
			if level < command.MinServingLevel {
				s.t.Errorf("%s is ready at feature level %d", m.ID, level)
			}
		}
		return len(starting) == 0
	})
	s.WaitReady()
}

func (s *site) awaitHighestLevel() {
	s.t.Helper()
	for _, m := range s.Running() {
		s.Until("the highest feature level on "+m.ID, func() bool { return m.Node.State().FeatureLevel() == fsm.Level })
	}
}

// checkReplay compares the state that the log has led to with that of the release, including what no route shows.
func (s *site) checkReplay() {
	s.t.Helper()
	for _, m := range s.Running() {
		index, diverged := m.Node.State().Diverged()
		if diverged {
			s.t.Errorf("%s differs from the digest that the release has logged for index %d", m.ID, index)
		}
		if s.fixture.Level < nativeLevel {
			continue
		}
		digest, _ := m.Node.State().DigestAt(s.fixture.Index)
		if fmt.Sprintf("%x", digest[:]) != s.fixture.Digest {
			s.t.Errorf("%s has the digest %x at index %d, and the release had %s", m.ID, digest[:], s.fixture.Index, s.fixture.Digest)
		}
	}
}

// checkWhole checks the running nodes.
func (s *site) checkWhole(exceptions []exception) {
	s.t.Helper()
	s.checkDigestsAgree()
	for _, m := range s.Running() {
		s.checkContents(m, exceptions)
	}
	s.checkLogin()
}

// checkDigestsAgree also waits until each node has what the leader has.
func (s *site) checkDigestsAgree() {
	s.t.Helper()
	index, want := s.Leader().Node.State().Digest()
	for _, m := range s.Running() {
		s.Until("the leader's entries on "+m.ID, func() bool { return m.Node.State().Applied() >= index })
		got, _ := m.Node.State().DigestAt(index)
		if got != want {
			s.t.Errorf("%s has the digest %x at index %d, and the leader %x", m.ID, got[:], index, want[:])
		}
	}
}

func (s *site) checkContents(m *cluster.Member, exceptions []exception) {
	s.t.Helper()
	for _, recorded := range s.fixture.contents {
		today, err := ask(s.Client(wait.Patience), m.HTTP, s.fixture.Tokens, recorded.caller, recorded.target)
		must(s.t, err)
		for _, line := range differences(recorded, today, exceptions) {
			s.t.Errorf("%s reads %s on %s: %s", recorded.caller, recorded.target, m.ID, line)
		}
	}
}

// checkLogin tries one password, since each costs as much as the start of a node. The other users' recorded tokens
// are valid only with their hashes.
func (s *site) checkLogin() {
	s.t.Helper()
	form := url.Values{"username": {userName}, "password": {userPassword}}
	a, err := s.Running()[0].Call(http.MethodPost, "/nacos/v1/auth/login", form.Encode())
	must(s.t, err)
	var login struct{ AccessToken string }
	err = json.Unmarshal([]byte(a.Body), &login)
	if err != nil || login.AccessToken == "" {
		s.t.Errorf("the login of %s: %d %s", userName, a.Status, a.Body)
	}
}

// restore restores a backup as the first administrator of a new cluster.
func (s *site) restore(backup io.Reader) {
	s.t.Helper()
	printed, err := os.ReadFile(s.stdout.Name())
	must(s.t, err)
	password := firstPassword.FindSubmatch(printed)
	if password == nil {
		s.t.Fatalf("no first password in %q", printed)
	}
	request, err := http.NewRequest(http.MethodPost, s.Leader().HTTP+"/api/v1/backup/restore", backup)
	must(s.t, err)
	request.Header.Set("Content-Type", "application/octet-stream")
	request.SetBasicAuth("admin", string(password[1]))
	response, err := s.Client(wait.Patience).Do(request)
	must(s.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	must(s.t, err)
	if response.StatusCode != http.StatusOK {
		s.t.Fatalf("the restore: %d %s", response.StatusCode, body)
	}
}
