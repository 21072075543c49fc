package mistakes

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type fixedPort struct {
	Port

	open []Connection
}

func (p *fixedPort) Connections(visit func(Connection)) {
	for _, c := range p.open {
		visit(c)
	}
}

// plainHosts does what a node does for doctor, and returns the addresses that it would name.
func plainHosts(l *Log, admin bool) string {
	search := Search{Kinds: []string{apiv1.MistakePlainText}, Admin: admin}
	var all Report
	all.Add(l.Report(search.Question()))
	all.Add(l.Report(all.FollowUp()))
	var hosts []string
	for _, m := range search.Find(all).Items {
		hosts = append(hosts, m.Address)
	}
	return strings.Join(hosts, " ")
}

func TestPlainText_ACallerIsNamedWhileItMayStillRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, port := NewLog(nil), &fixedPort{}
		l.WatchPlainText(hclog.NewNullLogger(), 5*time.Hour)
		l.Attach(port)
		expect := func(when, want string) {
			if got := plainHosts(l, true); got != want {
				t.Errorf("%s: %q, want %q", when, got, want)
			}
		}
		connect := func(host string, secure bool) {
			port.open = append(port.open, Connection{Client: Client{Host: host}, Secure: secure, Opened: time.Now()})
		}
		l.ServePlain(Client{Host: "pipeline"}, OverHTTP)
		for _, host := range []string{"exited", "restarted", "running"} {
			l.ServePlain(Client{Host: host}, OverLogin)
		}
		time.Sleep(time.Second)
		connect("idle", false)
		connect("running", true)
		expect("at once", "exited idle pipeline restarted running")
		if got := plainHosts(l, false); got != "" {
			t.Errorf("a user sees %q", got)
		}

		time.Sleep(5 * time.Minute)
		connect("restarted", true)
		time.Sleep(time.Hour)
		expect("after an hour", "idle running")
		time.Sleep(5 * time.Hour)
		expect("after the token's end", "idle")
	})
}
