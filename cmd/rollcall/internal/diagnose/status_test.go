package diagnose

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

const wellStatus = `{"id":"n1","clusterId":"c","version":"v1","ready":true,"state":"Leader","leader":"n1","term":3,"applied":9,
"members":[{"id":"n1","address":"a:1","peerAddress":"a:2","state":"UP","leader":true,"voter":true}],"leases":{"leading":true,"total":5,"storm":false}}`

// runStatus runs the command against a node that answers with a status and a body.
func runStatus(t *testing.T, code int, body string, args ...string) (exit int, stdout, stderr string) {
	t.Helper()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, found := r.BasicAuth(); found && (user != "ann" || password != "s3cret") {
			code = http.StatusUnauthorized
		}
		w.WriteHeader(code)
		io.WriteString(w, body)
	}))
	defer node.Close()
	s := clitest.New(t, Commands)
	t.Setenv(cli.EnvPassword, "s3cret")
	r := s.Exec(strings.Join(append([]string{"status", "--addr", node.URL}, args...), " "))
	return r.Code, r.Stdout, r.Stderr
}

func TestStatus_HealthyNode(t *testing.T) {
	exit, out, _ := runStatus(t, 200, wellStatus)
	if exit != 0 || !strings.Contains(out, "leases: 5") || !strings.Contains(out, "leader n1, term 3, applied index 9") {
		t.Fatalf("exit %d, %s", exit, out)
	}
	exit, out, _ = runStatus(t, 200, wellStatus, "-o", "json")
	if exit != 0 || !json.Valid([]byte(out)) {
		t.Fatalf("exit %d, %s", exit, out)
	}
}

func TestStatus_WhatIsNotWellIsNamedAndExitsWith1(t *testing.T) {
	for name, c := range map[string]struct{ from, to, says string }{
		"not ready":   {`"ready":true`, `"ready":false,"notReady":"node is 11s behind"`, "n1 is not ready: node is 11s behind"},
		"no leader":   {`"leader":"n1"`, `"leader":""`, "no leader is known"},
		"diverged":    {`"term":3`, `"diverged":true`, "wipe its data directory"},
		"member down": {`"state":"UP"`, `"state":"DOWN"`, "n1 is DOWN"},
		"fenced":      {`"leases"`, `"sessions":{"fenced":true},"leases"`, "n1 cannot renew its sessions"},
		"no vote":     {`"voter":true`, `"voter":false`, "has no vote"},
	} {
		t.Run(name, func(t *testing.T) {
			exit, _, errs := runStatus(t, 200, strings.Replace(wellStatus, c.from, c.to, 1))
			if exit != 1 || !strings.Contains(errs, c.says) {
				t.Fatalf("exit %d, %s", exit, errs)
			}
		})
	}
	_, out, _ := runStatus(t, 200, strings.Replace(wellStatus, `"storm":false`, `"storm":true,"held":120,"groups":[{"by":"service","name":"public/DEFAULT_GROUP@@a","leases":120}]`, 1))
	if !strings.Contains(out, "mass-eviction protection: ACTIVE") || !strings.Contains(out, "120 evictions") || !strings.Contains(out, "120 by service public/DEFAULT_GROUP@@a") {
		t.Errorf("a storm is not shown: %s", out)
	}
	_, out, _ = runStatus(t, 200, strings.Replace(wellStatus, `"leases"`, `"sessions":{"total":9,"own":3,"silent":[{"node":"n3","epoch":1,"ageMs":4500}]},"leases"`, 1))
	if !strings.Contains(out, "sessions: 9, of this node 3") || !strings.Contains(out, "not renewed by n3 for 4500 ms") {
		t.Errorf("sessions are not shown: %s", out)
	}
}

func TestStatus_AccountsAndStrangers(t *testing.T) {
	if exit, _, _ := runStatus(t, 200, wellStatus, "--user", "ann"); exit != 0 {
		t.Errorf("with an account: exit %d", exit)
	}
	if exit, _, errs := runStatus(t, 200, wellStatus, "--user", "bob"); exit != cli.ExitDenied || !strings.Contains(errs, "--user") {
		t.Errorf("with another account: exit %d, %s", exit, errs)
	}
	if exit, _, errs := runStatus(t, 200, "<html>"); exit != 1 || !strings.Contains(errs, "is it a rollcall node?") {
		t.Errorf("a stranger: exit %d, %s", exit, errs)
	}
	if exit, _, _ := runStatus(t, 200, wellStatus, "-o", "xml"); exit != 2 {
		t.Errorf("-o xml: exit %d", exit)
	}
}

// A node polls the others once a second, so what they have just said themselves is newer.
func TestStatus_AMembersOwnAnswerOutranksAnOldPoll(t *testing.T) {
	for name, c := range map[string]struct {
		polled, overview, want string
		exit                   int
	}{
		"ready since the poll":     {"STARTING", `"nodes":[{"id":"n2","ready":true}]`, "UP", 0},
		"started since the poll":   {"DOWN", `"nodes":[{"id":"n2","ready":true}]`, "UP", 0},
		"not ready since the poll": {"UP", `"nodes":[{"id":"n2","notReady":"behind"}]`, "STARTING", 1},
		"only the poll":            {"STARTING", `"nodes":[]`, "STARTING", 1},
	} {
		t.Run(name, func(t *testing.T) {
			// One body serves as the status and as the overview of the cluster.
			body := strings.Replace(wellStatus, `}],`, `},{"id":"n2","state":"`+c.polled+`","voter":true}],`+c.overview+`,`, 1)
			exit, out, errs := runStatus(t, 200, body)
			if exit != c.exit || !strings.Contains(strings.Join(strings.Fields(out), " "), "n2 "+c.want) {
				t.Errorf("exit %d, want %d and n2 %s:\n%s%s", exit, c.exit, c.want, out, errs)
			}
			_, out, _ = runStatus(t, 200, body, "-o", "json")
			var st status
			if err := json.Unmarshal([]byte(out), &st); err != nil || len(st.Members) != 2 || st.Members[1].State != c.want {
				t.Errorf("want n2 %s: %v, %s", c.want, err, out)
			}
		})
	}
}
