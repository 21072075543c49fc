package members

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const (
	unset, off, remote, on = account.AuthUnset, account.AuthOff, account.AuthRemote, account.AuthOn
	// stranger makes a request from loopback count as one from another machine.
	stranger = "X-Forwarded-For: 192.0.2.7"
)

// site is a cluster whose members' --auth a test changes. Its gRPC port listens on all addresses, unless loopbackOnly.
type site struct {
	*cluster.Cluster
	t            *testing.T
	settings     map[string]account.AuthMode
	maxLevel     uint32
	loopbackOnly bool
	passwordFile string
	printed      output
}

type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

// passwords are those of admin that were printed.
func (o *output) passwords() (all []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for line := range strings.Lines(o.text.String()) {
		_, password, _ := strings.CutLast(strings.TrimSpace(line), " ")
		all = append(all, password)
	}
	return all
}

func startSite(t *testing.T, maxLevel uint32, settings ...account.AuthMode) *site {
	s := &site{t: t, maxLevel: maxLevel, settings: map[string]account.AuthMode{}}
	for i, setting := range settings {
		s.settings["n"+string(rune('1'+i))] = setting
	}
	s.Cluster = cluster.Start(t, len(settings), func(o *server.Options) {
		o.Auth, o.AuthOff = s.settings[o.NodeID] == on, s.settings[o.NodeID] == off
		o.MaxFeatureLevel, o.AuthAdminPasswordFile, o.Stdout = s.maxLevel, s.passwordFile, &s.printed
		if !s.loopbackOnly {
			o.GRPCAddr = "0.0.0.0:0"
		}
	})
	return s
}

// restart gives a member another setting, and lets the leader act on it.
func (s *site) restart(m *cluster.Member, setting account.AuthMode) {
	m.Stop()
	s.settings[m.ID] = setting
	m.Start()
	s.WaitReady()
	time.Sleep(3 * time.Second)
}

// modeOf is what callers without credentials find at a route that a node serves in every state.
func (s *site) modeOf(m *cluster.Member) account.AuthMode {
	served := func(headers ...string) bool {
		answer, err := m.Call(http.MethodGet, "/metrics", "", headers...)
		return err == nil && answer.Status == http.StatusOK
	}
	switch {
	case served(stranger):
		return off
	case served():
		return remote
	}
	return on
}

// want checks the stored decision, and the mode of each member in turn.
func (s *site) want(stored account.AuthMode, modes ...account.AuthMode) {
	s.t.Helper()
	for i, m := range s.Running() {
		if got := m.Node.State().AuthMode(); got != stored {
			s.t.Errorf("%s has stored %q, want %q", m.ID, got, stored)
		}
		if got := s.modeOf(m); got != modes[i] {
			s.t.Errorf("%s is in mode %q, want %q", m.ID, got, modes[i])
		}
	}
}

func TestAuthMode_OfANewCluster(t *testing.T) {
	for name, row := range map[string]struct {
		settings []account.AuthMode
		want     account.AuthMode
	}{
		"nothing set":          {[]account.AuthMode{unset, unset, unset}, remote},
		"all are open":         {[]account.AuthMode{off, off, off}, off},
		"one is not open":      {[]account.AuthMode{off, unset, off}, remote},
		"one asks for a login": {[]account.AuthMode{off, unset, on}, on},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := startSite(t, 0, row.settings...)
				s.want(row.want, row.want, row.want, row.want)
				if got := s.printed.passwords(); len(got) != 1 {
					t.Errorf("%d passwords were printed", len(got))
				}
			})
		})
	}
}

func TestAuthMode_ChangesOnlyWhenAllMembersSayTheSame(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSite(t, 0, on, on, on)
		n1, n2, n3 := s.Members()[0], s.Members()[1], s.Members()[2]
		s.restart(n1, off)
		s.restart(n2, off)
		s.restart(n3, unset)
		s.want(on, on, on, on)
		n3.Stop()
		time.Sleep(10 * time.Second)
		s.want(on, on, on)
		s.restart(n3, off)
		s.want(off, off, off, off)

		s.restart(n1, on)
		s.restart(n2, unset)
		s.want(off, on, off, off)
		s.restart(n2, on)
		s.restart(n3, on)
		for _, m := range s.Members() {
			s.restart(m, unset)
		}
		s.want(on, on, on, on)
	})
}

func TestAuthMode_HoldsFromTheFirstRequest(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSite(t, 0, on, on, on)
		time.Sleep(time.Second)
		for _, m := range s.Members() {
			m.Stop()
		}
		s.settings["n1"] = off
		n1 := s.Members()[0]
		n1.Start() // it finds no majority, and later serves stale reads
		for range 100 {
			if got := s.modeOf(n1); got != on {
				t.Fatalf("a member without a leader is in mode %q", got)
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
}

func TestAuthMode_ANewMemberFollowsTheCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSite(t, 0, on, on, on)
		s.settings["n5"] = off
		for _, m := range []*cluster.Member{s.Add(), s.Add()} {
			for m.Node.Started() != nil {
				isMember := len(m.Node.Raft().Members()) > 1
				if mode := m.Node.AuthMode(); isMember && mode != on {
					t.Fatalf("%s is in mode %q while it catches up", m.ID, mode)
				}
				time.Sleep(100 * time.Microsecond)
			}
		}
		s.want(on, on, on, on, on, on)
	})
}

func TestAuthMode_ALoneNodeIsReadyOnlyWithItsSetting(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSite(t, 0, unset)
		time.Sleep(time.Second)
		m := s.Members()[0]
		m.Stop()
		s.settings[m.ID] = off
		m.Start()
		s.WaitReady()
		s.want(off, off)
	})
}

func TestAuthMode_ALostPasswordOpensNothingForGood(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSite(t, 0, on)
		m := s.Members()[0]
		s.loopbackOnly = true
		s.restart(m, off)
		m.Must(t, http.MethodPut, "/nacos/v1/auth/users", "username=admin&newPassword=found-again")
		s.loopbackOnly = false
		s.restart(m, unset)
		s.want(on, on)
		if !s.logsIn(m, "found-again") {
			t.Error("the new password is refused")
		}
	})
}

func TestAuthMode_OfAnUpgrade(t *testing.T) {
	for name, row := range map[string]struct{ first, before, stored account.AuthMode }{
		"open":                  {unset, off, off},
		"one member has --auth": {on, on, on},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := startSite(t, command.LevelAuthMode-1, row.first, unset, unset)
				for _, m := range s.Members() { // as an earlier release leaves a directory
					m.Stop()
					if err := os.Remove(filepath.Join(m.Dir, "auth-mode")); err != nil {
						t.Fatal(err)
					}
					s.restart(m, s.settings[m.ID])
				}
				s.Add()
				s.WaitReady()
				s.want(unset, row.before, off, off, remote)
				s.maxLevel = 0
				for _, m := range s.Members() {
					s.restart(m, s.settings[m.ID])
				}
				time.Sleep(10 * time.Second) // the leader asks for the members' levels ever less often
				s.want(row.stored, row.stored, row.stored, row.stored, row.stored)
			})
		})
	}
}

// logsIn reports whether a password gives a token with which a stranger can administer.
func (s *site) logsIn(m *cluster.Member, password string) bool {
	answer, err := m.Call(http.MethodPost, "/nacos/v1/auth/login", "username=admin&password="+password, stranger)
	var session struct{ AccessToken string }
	if err != nil || json.Unmarshal([]byte(answer.Body), &session) != nil {
		return false
	}
	answer, err = m.Call(http.MethodGet, "/api/v1/users", "", stranger, "Authorization: Bearer "+session.AccessToken)
	return err == nil && answer.Status == http.StatusOK
}

func TestPasswordFile_ReplacesOnlyAGeneratedPassword(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSite(t, 0, off)
		m := s.Members()[0]
		generated := s.printed.passwords()[0]
		restartWith := func(password string) {
			s.passwordFile = filepath.Join(t.TempDir(), "password")
			if err := os.WriteFile(s.passwordFile, []byte(password), 0o600); err != nil {
				t.Fatal(err)
			}
			s.restart(m, on)
		}
		restartWith("short")
		if !s.logsIn(m, generated) {
			t.Error("a password that is too short has replaced the printed one")
		}
		restartWith("from-the-file")
		restartWith("from-a-later-file")
		if !s.logsIn(m, "from-the-file") || s.logsIn(m, generated) || s.logsIn(m, "from-a-later-file") {
			t.Error("only the password of the first file should work")
		}
		if got := s.printed.passwords(); len(got) != 1 {
			t.Errorf("%d passwords were printed", len(got))
		}
	})
}
