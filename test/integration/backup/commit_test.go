package backup_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/backup"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// disturbed is a node whose proposals a test can interfere with.
type disturbed struct {
	*raftnode.Node
	around func(cmd command.Command, propose func() (command.Result, error)) (command.Result, error)
}

func (d disturbed) Propose(ctx context.Context, cmd command.Command) (command.Result, error) {
	return d.around(cmd, func() (command.Result, error) { return d.Node.Propose(ctx, cmd) })
}

type withFallbacks struct{ *fsm.FSM }

func (s withFallbacks) Fallbacks() fallback.Rules { return s.Inspector().Fallbacks() }

type unknownMemory struct{}

func (unknownMemory) StateBytes() int64                      { return 0 }
func (unknownMemory) Rooms(context.Context) map[string]int64 { return nil }

func (r *rig) restoreVia(m *cluster.Member, d disturbed, file []byte) error {
	d.Node = m.Node.Raft()
	s := backup.New(backup.Options{
		State: withFallbacks{m.Node.State()}, Cluster: d, Memory: unknownMemory{}, Dir: r.t.TempDir(), Now: time.Now, Log: hclog.NewNullLogger(),
	})
	_, err := s.Restore(r.t.Context(), bytes.NewReader(file), backup.RestoreOptions{Exact: true})
	return err
}

// largeBackup has several chunks. The cluster has one more instance of orders than the backup.
func (r *rig) largeBackup() []byte {
	r.add("orders", "10.0.0.1")
	for i := range 64 {
		noise := make([]byte, registry.MaxMetadata/2-8)
		_, _ = rand.Read(noise)
		r.commit(command.ServiceCreate{Key: key(fmt.Sprint("large", i)), Spec: registry.ServiceSpec{
			Metadata: registry.Metadata{{Key: "noise", Value: fmt.Sprintf("%x", noise)}},
		}})
	}
	file := r.save(r.Leader())
	r.add("orders", "10.0.0.2")
	return file
}

// Each step loses its response and its leader. The member that stops takes a snapshot of the
// half-staged backup and goes on from it.
func TestRestore_SurvivesALeaderChangeAtEveryStep(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 3, nil)
		file := r.largeBackup()
		via, steps := r.Followers()[0], 0
		var previous command.Command
		err := r.restoreVia(via, disturbed{around: func(cmd command.Command, propose func() (command.Result, error)) (command.Result, error) {
			result, err := propose()
			if err != nil || cmd == previous {
				return result, err
			}
			previous, steps = cmd, steps+1
			if _, switched := cmd.(command.RestoreSwitch); switched {
				r.add("later", "10.0.0.3")
			}
			victim := r.Leader()
			if victim == via {
				victim = r.Others(via)[0]
			}
			victim.Stop()
			victim.Start()
			r.WaitReady()
			return command.Result{}, registry.ErrUncertain
		}}, file)
		if err != nil || steps < 3 {
			t.Fatalf("%v after %d steps", err, steps)
		}
		r.holds(r.save(via))
		r.lists(via, "orders", 1)
		r.lists(via, "later", 1)
	})
}

func TestRestore_AbandonedBeforeTheSwitchChangesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 3, nil)
		file := r.largeBackup()
		via, before := r.Leader(), r.save(r.Leader())
		err := r.restoreVia(via, disturbed{around: func(cmd command.Command, propose func() (command.Result, error)) (command.Result, error) {
			if _, is := cmd.(command.RestoreSwitch); is {
				return command.Result{}, registry.ErrShuttingDown
			}
			return propose()
		}}, file)
		if err == nil {
			t.Fatal("the restore succeeded without its switch")
		}
		via.Stop()
		via.Wipe()
		via.Start()
		r.holds(before)
		r.restore(via, file) // takes the place of the staged one at once
		r.holds(file)
	})
}

func TestRestore_EveryIndexShownOrAcceptedHasTheOffset(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 3, nil)
		r.add("orders", "10.0.0.1")
		via, other := r.Followers()[0], r.Followers()[1]
		var result apiv1.RestoreResult
		if err := json.Unmarshal(r.expect(200, via, "POST", "/backup/restore", r.save(via)), &result); err != nil || result.Index < 1e9 {
			t.Fatalf("%+v, %v", result, err)
		}
		answer := must(via.Register("orders", "10.0.0.2", 80))
		written := must(strconv.ParseUint(answer.Header.Get("X-Rollcall-Index"), 10, 64))
		if written <= result.Index || written > result.Index+100 {
			t.Errorf("a write after the restore at %d has index %d", result.Index, written)
		}
		if listed := r.expect(200, other, "GET", fmt.Sprint("/instances?service=orders&minIndex=", written), nil); !bytes.Contains(listed, []byte("10.0.0.2")) {
			t.Errorf("a read at that index: %s", listed)
		}
		if events := r.expect(200, other, "GET", fmt.Sprint("/watch?service=orders&wait=1s&index=", result.Index), nil); !bytes.Contains(events, []byte("10.0.0.2")) ||
			bytes.Contains(events, []byte("10.0.0.1")) {
			t.Errorf("a watch from the index of the restore: %s", events)
		}
		if s := other.Node.Raft().Status(); s.Applied < written || s.CommitIndex < written || s.LastIndex < written || s.LastIndex > written+100 {
			t.Errorf("status after index %d: %+v", written, s)
		}
	})
}

func TestRestore_ListsWhatItRevivesOrKeepsTheAccounts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		accountsAfterRestore(t, start(t, 1, func(o *server.Options) { o.Auth, o.Stdout = true, io.Discard }))
	})
}

func accountsAfterRestore(t *testing.T, r *rig) {
	m := r.Members()[0]
	state := m.Node.State()
	r.Until("accounts", func() bool { return state.Accounts().Key != "" })
	issuer := auth.New(auth.Options{Accounts: state.Accounts})
	admin, _ := state.Accounts().User("admin")
	adminToken := issuer.Token(admin)
	for _, name := range []string{"changed", "deleted", "left"} {
		r.commit(command.UserCreate{User: account.User{Name: name, Hash: admin.Hash}})
	}
	grant := account.Permission{Role: "dev", Resource: "dev:*:*", Action: "r"}
	r.commit(command.RoleAdd{Binding: account.RoleBinding{Role: "dev", User: "left"}})
	r.commit(command.PermissionAdd{Permission: grant})
	token := account.APIToken{Name: "ci", Namespaces: []string{"public"}, Action: "r", Expires: time.Now().Add(time.Hour).UnixMilli()}
	secret := issuer.Mint(&token)
	r.commit(command.TokenCreate{Token: token})
	r.token = adminToken
	file := r.save(m)

	r.commit(command.TokenRevoke{Name: "ci"})
	r.commit(command.UserDelete{Name: "deleted"})
	r.commit(command.UserUpdate{User: account.User{Name: "changed", Hash: admin.Hash[:len(admin.Hash)-2] + "xx"}})
	r.commit(command.Logout{User: "left", Login: account.Login{Expires: time.Now().Add(time.Hour).Unix(), ID: 1}})
	r.commit(command.PermissionRemove{Permission: grant})
	r.add("orders", "10.0.0.1")

	restore := func(query string, tokenGets int) (result apiv1.RestoreResult) {
		r.token = adminToken
		if err := json.Unmarshal(r.expect(200, m, "POST", "/backup/restore"+query, file), &result); err != nil {
			t.Fatal(err)
		}
		r.token = secret
		r.expect(tokenGets, m, "GET", "/services", nil)
		return result
	}
	if kept := restore("?keepAccounts=true&exact=true", http.StatusUnauthorized); !kept.KeptAccounts || kept.Revived != nil || state.Service(key("orders")) != nil {
		t.Errorf("with keepAccounts: %+v", kept)
	}
	want := &apiv1.RevivedAccounts{
		Users: []string{"deleted"}, Passwords: []string{"changed"}, Logins: []string{"left"}, Tokens: []string{"ci"},
		Permissions: []string{"r on dev:*:* for dev"},
	}
	if got := restore("?keepAccounts=false", http.StatusOK).Revived; !reflect.DeepEqual(got, want) {
		t.Errorf("revived %+v, want %+v", got, want)
	}
	if again := restore("?keepAccounts=false", http.StatusOK).Revived; again != nil {
		t.Errorf("revived a second time: %+v", again)
	}
}
