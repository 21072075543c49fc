package manifest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// fleet is a manifest of services with a cluster and five instances each. namespaceOf takes the number of a service.
func fleet(services int, namespaceOf func(int) string) string {
	var settings, instances string
	for i := range services {
		key := fmt.Sprintf("namespace: %s, service: s%d", namespaceOf(i), i)
		settings += "  - {" + key + ", clusters: [{checker: {type: NONE}}]}\n"
		for port := range 5 {
			instances += fmt.Sprintf("  - {%s, ip: 127.0.0.2, port: %d}\n", key, port+1)
		}
	}
	return "apiVersion: rollcall/v1\nservices:\n" + settings + "instances:\n" + instances
}

func inPublic(int) string { return "public" }

func TestApply_SendsBatches(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Stdin = fleet(40, inPublic)
		if r := s.Exec("apply -f -"); r.Code != cli.ExitOK || !strings.HasSuffix(r.Stdout, "Applied 280 of 280 changes.\n") || r.Stderr != "" {
			t.Fatalf("%+v", r)
		}
		// The services, their clusters, and two for the instances.
		metrics := c.Leader().Metrics(t)
		if !strings.Contains(metrics, `{code="200",method="POST",route="/api/v1/batch"} 4`+"\n") || strings.Contains(metrics, `method="PUT",route="/api/v1/instance"`) {
			t.Error("want 4 batches and no single request")
		}
		s.Stdin = fleet(40, inPublic)
		s.Must("diff -f - --prune")
		s.Stdin = "apiVersion: rollcall/v1\nservices: []\ninstances: []"
		s.Must("apply -f - --prune --yes")
		if left := s.Must("services -o name"); left != "" {
			t.Error(left)
		}
	})
}

// checkReport compares the result of a failed apply with what diff still finds. An unknown outcome may have made more than is counted.
func checkReport(s *clitest.Shell, file string, r clitest.Result) (applied, left int) {
	s.T.Helper()
	var report, diff result
	s.Stdin = file
	for text, into := range map[string]*result{r.Stdout: &report, s.Exec("diff -f - -o json").Stdout: &diff} {
		if err := json.Unmarshal([]byte(text), into); err != nil {
			s.T.Fatal(err, text)
		}
	}
	for _, c := range report.Changes[:report.Applied] {
		if slices.ContainsFunc(diff.Changes, func(open change) bool { return open.Kind == c.Kind && open.Name == c.Name }) {
			s.T.Errorf("%s %s is counted, but was not made", c.Kind, c.Name)
		}
	}
	return report.Applied, len(diff.Changes)
}

func TestApply_ListsWhatARefusedBatchHasMadeFirst(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, commands, nil)
		s.Stdin = "apiVersion: rollcall/v1\nquotas: [{namespace: small, instances: 3}]"
		s.Must("apply -f -")
		file := fleet(40, func(i int) string { return map[bool]string{true: "small", false: "public"}[i == 1] })
		s.Stdin = file
		r := s.Exec("apply -f - -o json")
		if r.Code != cli.ExitFailure || !strings.Contains(r.Stderr, "create instance small/") || !strings.Contains(r.Stderr, "1 other change of the same batch") {
			t.Errorf("exit code %d: %s", r.Code, r.Stderr)
		}
		if applied, left := checkReport(s, file, r); applied != 80+apiv1.MaxBatch-2 || applied+left != 280 {
			t.Errorf("%d applied and %d left", applied, left)
		}
	})
}

func TestApply_CountsNothingOfABatchThatLosesItsLeader(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		file := fleet(40, inPublic)
		s.Stdin = file
		leader := c.Leader()
		c.Isolate(leader, cluster.Fault{Delay: 20 * time.Millisecond})
		job := s.Start("apply -f - -o json")
		hasInstance := func(s *registry.Service) bool { return s.Len() > 0 }
		for !slices.ContainsFunc(leader.Node.State().Services("public"), hasInstance) {
			time.Sleep(time.Millisecond)
		}
		c.Isolate(leader, cluster.Fault{Drop: true})
		r := job.Wait()
		c.Heal()
		c.Agreed()
		if applied, _ := checkReport(s, file, r); r.Code != cli.ExitUnknown || applied == 280 {
			t.Errorf("exit code %d with %d applied: %s", r.Code, applied, r.Stderr)
		}
		s.Stdin = file
		s.Must("apply -f -")
		s.Stdin = file
		s.Must("diff -f -")
	})
}

func TestApply_SendsAloneWhatNoBatchHasMade(t *testing.T) {
	for name, c := range map[string]struct {
		status        int
		response      string
		code, singles int
	}{
		"a node of 1.4.0":  {404, `{"error":{"code":"not_found","message":"no such route"}}`, cli.ExitOK, 40},
		"no leader for 39": {200, `{"items":[` + strings.Repeat(`{"status":503,"error":{"code":"no_leader"}},`, 39) + `{"status":200}]}`, cli.ExitOK, 39},
		"one is unknown":   {200, `{"items":[` + strings.Repeat(`{"status":412,"error":{"code":"precondition_failed"}},`, 39) + `{"status":503,"error":{"code":"outcome_unknown"}}]}`, cli.ExitUnknown, 0},
		"a proxy gives up": {502, "", cli.ExitUnknown, 0},
		"outcomes missing": {200, `{"items":[]}`, cli.ExitUnknown, 0},
	} {
		singles := make(chan struct{}, 100)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == api.Path("batch") {
				w.WriteHeader(c.status)
				fmt.Fprint(w, c.response)
				return
			}
			if r.Method == http.MethodPut {
				singles <- struct{}{}
			}
			fmt.Fprint(w, "{}")
		}))
		s := clitest.New(t, Commands)
		s.Stdin = "apiVersion: rollcall/v1\ninstances:\n"
		for port := range 40 {
			s.Stdin += fmt.Sprintf("  - {service: a, ip: 127.0.0.2, port: %d}\n", port)
		}
		r := s.Exec("apply -f - --addr " + node.URL)
		node.Close()
		if r.Code != c.code || len(singles) != c.singles {
			t.Errorf("%s: exit code %d after %d single writes: %s", name, r.Code, len(singles), r.Stderr)
		}
	}
}

func TestApply_SendsNoFurtherBatchAfterARefusedOne(t *testing.T) {
	var batches, singles atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == api.Path("batch") {
			batches.Add(1)
			w.WriteHeader(http.StatusNotFound)
			return
		}
		if r.Method == http.MethodPut {
			singles.Add(1)
		}
		fmt.Fprint(w, "{}")
	}))
	defer node.Close()
	s := clitest.New(t, Commands)
	s.Stdin = fleet(40, inPublic)
	r := s.Exec("apply -f - --addr " + node.URL)
	if r.Code != cli.ExitOK || batches.Load() != 1 || singles.Load() != 280 {
		t.Errorf("exit code %d after %d batches and %d single writes: %s", r.Code, batches.Load(), singles.Load(), r.Stderr)
	}
}

func TestRounds_KeepTheOrderWithinAServiceAndItsNamesakes(t *testing.T) {
	var changes []change
	add := func(action, kind, namespace, service, cluster string) {
		query := api.Query("namespace", namespace, "service", service, "cluster", cluster)
		changes = append(changes, change{Action: action, Kind: kind, request: api.Request{Query: query}})
	}
	add(create, "namespace", "dev", "", "")
	add(create, "namespace", "prod", "", "")
	add(create, "instance", "dev", "a", "x") // 2
	add(create, "instance", "dev", "a", "x")
	add(create, "instance", "dev", "a", "y")
	add(update, "instance", "prod", "a", "y")
	add(update, "instance", "prod", "a", "y")
	first := []int{2, 3}
	for i := range fewestBatched {
		first = append(first, len(changes))
		add(update, "instance", "dev", fmt.Sprint(i), "x")
	}
	n := len(changes)
	add(remove, "instance", "dev", "b", "x") // too few for a batch
	add(remove, "instance", "dev", "c", "x")
	want := [][]int{{0}, {1}, first, {4}, {5}, {6}, {n}, {n + 1}}
	if got := rounds(changes); !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %v, want %v", got, want)
	}
}
