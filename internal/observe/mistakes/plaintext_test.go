package mistakes

import (
	"strconv"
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

// findPlain does what a node does for doctor.
func findPlain(l *Log, admin bool) apiv1.Mistakes {
	search := Search{Kinds: []string{apiv1.MistakePlainText}, Admin: admin}
	var all Report
	all.Add(l.Report(search.Question()))
	all.Add(l.Report(all.FollowUp()))
	return search.Find(all)
}

// plainHosts returns the addresses that doctor would name.
func plainHosts(l *Log, admin bool) string {
	var hosts []string
	for _, m := range findPlain(l, admin).Items {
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
			port.open = append(port.open, Connection{Client: Client{Host: host}, Secure: secure})
		}
		l.ServePlain(Client{Host: "pipeline"}, OverHTTP)
		for _, host := range []string{"exited", "moved", "reconnected", "running"} {
			l.ServePlain(Client{Host: host}, OverLogin)
		}
		time.Sleep(time.Second)
		connect("idle", false)
		connect("running", true)
		expect("at once", "exited idle moved pipeline reconnected running")
		if got := plainHosts(l, false); got != "" {
			t.Errorf("a user sees %q", got)
		}

		time.Sleep(5 * time.Minute)
		connect("reconnected", true)
		l.SecureLogin(Client{Host: "moved"})
		connect("moved", true)
		time.Sleep(time.Hour)
		expect("after an hour", "idle reconnected running")
		time.Sleep(5 * time.Hour)
		expect("after the token's end", "idle")
	})
}

// The hosts that have filled the table are gone, so no mistake is listed beside the note.
func TestPlainText_AFullTableIsNotTakenForNoClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLog(nil)
		l.WatchPlainText(hclog.NewNullLogger(), 5*time.Hour)
		for i := range maxRecords + 1 {
			l.ServePlain(Client{Host: strconv.Itoa(i)}, OverLogin)
		}
		time.Sleep(time.Hour)
		if found := findPlain(l, true); len(found.Items) > 0 || len(found.Notes) != 1 {
			t.Errorf("%d mistakes and the notes %q", len(found.Items), found.Notes)
		}
	})
}
