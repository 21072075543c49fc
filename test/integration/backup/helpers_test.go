package backup_test

import (
	"bytes"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// rig is a cluster and a caller of its backup routes.
type rig struct {
	*cluster.Cluster
	t     *testing.T
	token string
}

func start(t *testing.T, nodes int, tweak func(*server.Options)) *rig {
	return &rig{t: t, Cluster: cluster.Start(t, nodes, tweak)}
}

// onEachLogStore runs a test on three nodes that keep a short log.
func onEachLogStore(t *testing.T, test func(*testing.T, *rig)) {
	for _, store := range []string{"wal", "bolt"} {
		t.Run(store, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				test(t, start(t, 3, func(o *server.Options) { o.LogStore, o.TrailingLogs = store, 64 }))
			})
		})
	}
}

// once sends one request. The status is 0 after an error, which is then the body.
func (r *rig) once(m *cluster.Member, method, path string, body []byte) (int, []byte) {
	req, _ := http.NewRequest(method, m.HTTP+"/api/v1"+path, bytes.NewReader(body))
	req.Header.Set("Content-Type", "application/octet-stream")
	if r.token != "" {
		req.Header.Set("Authorization", "Bearer "+r.token)
	}
	resp, err := r.Client(3 * time.Minute).Do(req)
	if err == nil {
		defer resp.Body.Close()
		body, err = io.ReadAll(resp.Body)
	}
	if err != nil {
		return 0, []byte(err.Error())
	}
	return resp.StatusCode, body
}

// expect sends a request under the rule of Member.Retry, and checks its status.
func (r *rig) expect(want int, m *cluster.Member, method, path string, body []byte) (answer []byte) {
	r.t.Helper()
	var status int
	m.Retry(method, func() int {
		status, answer = r.once(m, method, path, body)
		return status
	})
	if status != want {
		r.t.Fatalf("%s %s: %d %.300q, want %d", method, path, status, answer, want)
	}
	return answer
}

func (r *rig) save(m *cluster.Member) []byte {
	r.t.Helper()
	return r.expect(200, m, "GET", "/backup?consistency=linearizable", nil)
}

// restore is an exact one. It goes through m and returns when m holds the backup. An attempt that an election
// interrupts is repeated through the leader, because m may be left not ready.
func (r *rig) restore(m *cluster.Member, file []byte) {
	r.t.Helper()
	var status int
	var answer []byte
	m.Retry("POST", func() int {
		via, path := m, "/backup/restore?exact=true"
		if status != 0 {
			r.t.Logf("restoring again after %d %s", status, answer)
			via, path = r.Leader(), path+"&allowForeign=true" // it may have services by now
		}
		status, answer = r.once(via, "POST", path, file)
		return status
	})
	if status != http.StatusOK {
		r.t.Fatalf("restore through %s: %d %s", m.ID, status, answer)
	}
	r.save(m)
}

func (r *rig) manifest(file []byte) archive.Manifest {
	r.t.Helper()
	f, err := archive.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		r.t.Fatal(err)
	}
	return f.Manifest
}

// holds checks that every running node has the contents of a backup.
func (r *rig) holds(file []byte) {
	r.t.Helper()
	for _, m := range r.Running() {
		if got, want := r.manifest(r.save(m)), r.manifest(file); got.Digest != want.Digest {
			r.t.Fatalf("%s holds %+v, want %+v", m.ID, got, want)
		}
	}
}

// commit proposes a command that may be applied twice: it is repeated under the rule of Member.Retry.
func (r *rig) commit(cmd command.Command) {
	r.t.Helper()
	var err error
	r.Leader().Retry("POST", func() int {
		if _, err = r.Leader().Node.Raft().Propose(r.t.Context(), cmd); err != nil {
			return http.StatusServiceUnavailable
		}
		return http.StatusOK
	})
	if err != nil {
		r.t.Fatalf("commit %T: %v", cmd, err)
	}
}

// add registers an instance that outlives the test without beats.
func (r *rig) add(name, ip string) {
	r.t.Helper()
	r.commit(command.Register{Service: key(name), Spec: registry.Spec{
		Address: registry.Address{Cluster: "DEFAULT", IP: ip, Port: 80}, Weight: 1, Healthy: true, Enabled: true, Ephemeral: true,
		Metadata: registry.Metadata{{Key: registry.KeyBeatTimeout, Value: "3600000"}, {Key: registry.KeyDeleteTimeout, Value: "3600000"}},
	}})
}

// wipe replaces the cluster by a new, empty one.
func (r *rig) wipe() {
	for _, m := range r.Members() {
		m.Stop()
		m.Wipe()
	}
	for _, m := range r.Members() {
		m.Start()
	}
	r.WaitReady()
	r.Until("the feature level and the cluster id", func() bool {
		state := r.Leader().Node.State()
		return state.FeatureLevel() == fsm.Level && state.ClusterID() != ""
	})
}

func key(name string) registry.ServiceKey { return registry.NewServiceKey("", "", name) }
