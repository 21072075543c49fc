package migrate

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

const (
	atNacos = iota
	atRollcall
	fleetServices = 5
)

// member is a client. It never registers again by itself, which would hide a loss.
type member struct {
	service, ip string
	home        int
	// left says that it has deregistered from the other registry and has no mirror there yet.
	left bool
}

// fleet moves clients between two registries and checks their lists.
type fleet struct {
	t       *testing.T
	sides   [2]side
	members []*member
	beaten  time.Time
	lists   int
}

func (f *fleet) beat() {
	if time.Since(f.beaten) < 5*time.Second {
		return
	}
	f.beaten = time.Now()
	for _, m := range f.members {
		f.sides[m.home].must("PUT", "/ns/instance/beat?port=8080&serviceName="+m.service+"&ip="+m.ip)
	}
}

// check fails unless both lists of each service hold each client once, healthy and rightly
// marked. It reports whether every client that left a registry has its mirror there.
func (f *fleet) check() (settled bool) {
	f.beat()
	for at, s := range f.sides {
		entries := map[string][]plan.Instance{}
		for _, m := range f.members[:fleetServices] {
			for _, in := range s.list(m.service) {
				entries[in.IP] = append(entries[in.IP], in)
			}
			f.lists++
		}
		for _, m := range f.members {
			found, away := entries[m.ip], at != m.home
			if away && m.left && (len(found) == 0 || len(found) == 1 && found[0].Source() == "") {
				continue
			}
			if len(found) != 1 || !found[0].Serving() || (found[0].Source() != "") != away {
				f.t.Fatalf("%+v is listed in registry %d as %+v", *m, at, found)
			}
			m.left = m.left && !away
		}
	}
	return !slices.ContainsFunc(f.members, func(m *member) bool { return m.left })
}

// move moves clients one by one. Every other one deregisters first, as in a restart.
func (f *fleet) move(members []*member, to int) {
	for i, m := range members {
		from := f.sides[m.home]
		if i%2 == 0 {
			from.instance("DELETE", m.service, m.ip, "")
		}
		f.sides[to].instance("POST", m.service, m.ip, lasting)
		if i%2 == 1 {
			from.instance("DELETE", m.service, m.ip, "")
		}
		m.home, m.left = to, true
		f.check()
	}
}

func moveHalfAndBack(t *testing.T, sh *clitest.Shell, theirs, ours side, source string) {
	f, size := &fleet{t: t, sides: [2]side{theirs, ours}}, 40
	if cluster.LongForm() {
		size = 500
	}
	for i := range size {
		m := &member{fmt.Sprint("app", i%fleetServices), fmt.Sprintf("10.1.%d.%d", i/250, i%250), atNacos, true}
		theirs.instance("POST", m.service, m.ip, lasting)
		f.members = append(f.members, m)
	}
	start := func() *clitest.Job { return sh.Start("import --follow --linger 1m " + source + fast) }
	stop := func(job *clitest.Job) { // its output also shows a loss between two checks
		if r := job.Interrupt(); r.Code != cli.ExitOK || strings.Contains(r.Stdout, "remove") {
			t.Errorf("%+v", r)
		}
	}
	settle := func() {
		wait.Within(t, 4*wait.Patience, "mirror of each client", f.check)
		sh.Must("compare --all " + source + fast)
	}
	first, second := start(), start()
	first.Await("nacos -> rollcall")
	second.Await("nacos -> rollcall")
	settle()
	f.move(f.members[:size/4], atRollcall)
	settle()
	stop(first)
	stop(second)
	f.move(f.members[size/4:size/3], atRollcall)
	third := start()
	f.move(f.members[size/3:size/2], atRollcall)
	settle()
	f.move(f.members[:size/2], atNacos)
	settle()
	stop(third)
	t.Logf("%d of %d clients moved and moved back; none lost or doubled in %d lists", size/2, size, f.lists)
}

// The clients move under two bridges, under none, and under a new one.
func TestFleet_MovesHalfWayAndBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		moveHalfAndBack(t, ours.shell(t), theirs, ours, sourceURL(theirs.base))
	})
}
