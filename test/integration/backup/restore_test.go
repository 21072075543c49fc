package backup_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestRestore_ThroughAFollowerReachesEveryNodeAndLasts(t *testing.T) {
	onEachLogStore(t, restoreAndUndo)
}

func restoreAndUndo(t *testing.T, r *rig) {
	r.add("orders", "10.0.0.1")
	r.commit(command.OverrideSet{Override: registry.Override{
		Key: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 80}.In(key("orders")), Weight: new(7.0),
	}})
	followers := r.Followers()
	via, absent := followers[0], followers[1]
	file := r.save(via)
	r.add("orders", "10.0.0.2")
	r.add("billing", "10.0.0.3")
	undo := r.save(via)
	before := via.Node.State().Service(key("orders"))

	absent.Stop()
	r.restore(via, file)
	after := via.Node.State().Service(key("orders"))
	if after.Len() != 1 || after.Instances()[0].Weight != 7 || via.Node.State().Service(key("billing")) != nil {
		t.Errorf("after the restore: %+v", after)
	}
	if after.Revision <= before.Revision || after.Stamp <= before.Stamp {
		t.Errorf("revision or stamp went back: from %+v to %+v", before, after)
	}
	absent.Start()
	r.holds(file)

	r.restore(r.Leader(), undo)
	r.holds(undo)
	r.add("orders", "10.0.0.4")
	last := r.save(via)
	for _, m := range r.Members() {
		m.Stop() // takes a snapshot, and compacts the log
	}
	for _, m := range r.Members() {
		m.Start()
	}
	r.holds(last)
}

func TestRestore_BadBackupsChangeNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 1, nil)
		m := r.Members()[0]
		r.add("orders", "10.0.0.1")
		foreign := r.save(m)
		r.wipe()
		r.add("billing", "10.0.0.2")
		own := r.save(m)
		flipped := bytes.Clone(own)
		flipped[len(own)/2] ^= 1
		newer := bytes.Replace(own[:len(own)-sha256.Size], []byte(`"featureLevel":`), []byte(`"featureLevel":9`), 1)
		sum := sha256.Sum256(newer)
		for says, file := range map[string][]byte{
			"not a rollcall backup": nil, "incomplete": own[:len(own)-1], "SHA-256": flipped,
			"newer rollcall": append(newer, sum[:]...), "--allow-foreign": foreign,
		} {
			if answer := r.expect(400, m, "POST", "/backup/restore", file); !bytes.Contains(answer, []byte(says)) {
				t.Errorf("%s does not say %q", answer, says)
			}
		}
		if a, err := m.Call("POST", "/api/v1/backup/restore", string(own)); a.Status != http.StatusUnsupportedMediaType {
			t.Errorf("sent as an HTML form: %+v, %v", a, err)
		}
		r.holds(own)
		if _, err := os.Stat(filepath.Join(m.Dir, "restore.tmp")); err == nil {
			t.Error("an upload was left behind")
		}

		r.expect(200, m, "POST", "/backup/restore?allowForeign=true&exact=true", foreign)
		r.holds(foreign)
		if got, want := m.Node.State().ClusterID(), r.manifest(own).ClusterID; got != want {
			t.Errorf("the cluster id changed from %s to %s", want, got)
		}
	})
}

func TestRestore_SubscribersAndPublishersResync(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 1, nil)
		m := r.Members()[0]
		dial := func() *grpcclient.Client { return grpcclient.Dial(t, m.Node.GRPC().Addr().String()) }
		steady, withdrew, late, reader := dial(), dial(), dial(), dial()
		steady.Register("steady", "10.0.1.1")
		withdrew.Register("withdrawn", "10.0.1.2")
		r.add("orders", "10.0.0.1")
		file := r.save(m)
		withdrew.Deregister("withdrawn", "10.0.1.2")
		late.Register("late", "10.0.1.3")
		r.add("orders", "10.0.0.2")
		before := reader.Subscribe("orders", "")["lastRefTime"].(float64)
		watch := fmt.Sprintf("/watch?service=orders&wait=30s&index=%d", m.Node.State().Applied())

		r.restore(m, file)
		if after := reader.Told("orders", "10.0.0.1")["lastRefTime"].(float64); after <= before {
			t.Errorf("lastRefTime went from %f to %f: clients drop the push", before, after)
		}
		if told := string(r.expect(200, m, "GET", watch, nil)); !strings.Contains(told, "10.0.0.1") {
			t.Errorf("a watch is not given the full list: %s", told)
		}
		r.Until("clients that differ from the backup must reconnect", func() bool { return late.Gone() && withdrew.Gone() })
		r.Until("the withdrawn instance leaves", func() bool { return m.Healthy("withdrawn") == 0 })
		if steady.Gone() || m.Healthy("steady") != 1 {
			t.Error("the client that agrees with the backup was disturbed")
		}
	})
}

func TestBackup_AdministratorsOnlyAndNoLockOut(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		accounts := false
		r := start(t, 1, func(o *server.Options) { o.Auth, o.Stdout = accounts, io.Discard })
		m := r.Members()[0]
		file := r.save(m)
		accounts = true
		r.wipe()
		state := m.Node.State()
		r.Until("accounts", func() bool { return state.Accounts().Key != "" })
		admin, _ := state.Accounts().User("admin")
		user := account.User{Name: "app", Hash: admin.Hash}
		r.commit(command.UserCreate{User: user})
		issuer := auth.New(auth.Options{Accounts: state.Accounts})
		for want, token := range map[int]string{401: "", 403: issuer.Token(user)} {
			r.token = token
			r.expect(want, m, "GET", "/backup", nil)
			r.expect(want, m, "GET", "/backup/manifest", nil)
			r.expect(want, m, "POST", "/backup/restore", file)
		}
		r.token = issuer.Token(admin)
		token := account.APIToken{Name: "ci", Namespaces: []string{"dev"}, Action: "r", Expires: 1}
		issuer.Mint(&token)
		r.Until("an API token", func() bool {
			_, _ = m.Node.Raft().Propose(t.Context(), command.TokenCreate{Token: token}) // the state tells
			return state.Accounts().Token("ci") != nil
		})
		r.commit(command.Logout{User: "app", Login: account.Login{Expires: 1}})
		r.restore(m, file)
		if got := r.manifest(r.save(m)).Users; got != 2 {
			t.Errorf("%d users after restoring a backup without accounts, want the cluster's 2", got)
		}
		file = r.save(m)
		r.commit(command.TokenRevoke{Name: "ci"})
		r.commit(command.UserDelete{Name: "app"})
		r.restore(m, file)
		r.Until("token and log-out after both restores", func() bool {
			return state.Accounts().Token("ci") != nil && len(state.Accounts().Logouts) == 1
		})
	})
}

func TestBackup_StaleSaveOfTheLastNodeRebuildsTheCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 3, nil)
		r.add("orders", "10.0.0.1")
		survivor := r.Members()[0]
		want := r.save(survivor)
		for _, m := range r.Others(survivor) {
			m.Stop()
		}
		file := r.expect(200, survivor, "GET", "/backup", nil)
		r.wipe()
		r.restore(survivor, file)
		r.holds(want)
	})
}

func TestRestore_LeavesAClockThatWasYearsAheadBehind(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var ahead atomic.Int64
		ahead.Store(10)
		r := start(t, 1, func(o *server.Options) {
			o.WallClock = func() time.Time { return time.Now().AddDate(int(ahead.Load()), 0, 0) }
		})
		m := r.Members()[0]
		r.add("orders", "10.0.0.1")
		file, before := r.save(m), m.Node.State().Service(key("orders")).Stamp
		ahead.Store(0)
		r.wipe()
		r.restore(m, file)
		r.add("orders", "10.0.0.2")
		if at := time.UnixMilli(m.Node.State().Capture().Header.Time); time.Until(at) > time.Hour {
			t.Errorf("the time of the log is still %s", at)
		}
		if after := m.Node.State().Service(key("orders")).Stamp; after <= before {
			t.Errorf("the change stamp went back from %d to %d", before, after)
		}
		m.Stop()
		m.Start() // from a snapshot with events of both times
		r.WaitReady()
	})
}

func TestSchedule_LeaderWritesBackupsThatRestore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		r := start(t, 1, func(o *server.Options) { o.Backup.Dir, o.Backup.Interval = dir, time.Second })
		r.add("orders", "10.0.0.1")
		var file []byte
		r.Until("a backup with the instance", func() bool {
			if names, _ := filepath.Glob(filepath.Join(dir, "*.rcbak")); len(names) > 0 {
				file, _ = os.ReadFile(names[len(names)-1])
			}
			return file != nil && r.manifest(file).Instances == 1
		})
		r.wipe()
		r.restore(r.Leader(), file)
		r.holds(file)
	})
}

// Releases up to 1.4.0 stored users without a signing key while accounts were off.
func TestRestore_OfUsersWithoutASigningKeyLeavesANewClusterItsAdministrator(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := start(t, 1, nil)
		m := r.Members()[0]
		m.Must(t, "PUT", "/nacos/v1/auth/users", "username=admin&newPassword=a-chosen-one")
		before := m.Node.State().Accounts()
		file, err := os.ReadFile("testdata/keyless-1.4.0.rcbak")
		if err != nil {
			t.Fatal(err)
		}
		r.restore(m, file)
		after := m.Node.State().Accounts()
		_, restored := after.User("ann")
		admin, _ := after.User("admin")
		if !restored || after.Key != before.Key || admin != before.Users[0] || !auth.Admin(after, "admin") {
			t.Errorf("the users are %v, and the roles %v", after.Users, after.Bindings)
		}
	})
}
