package render

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

var (
	source = Source{ClusterID: "c1", ExternalURL: "https://rc.example.com/"}
	noon   = outbox.Stamp{Index: 40, Time: 1_800_014_400_000}
	change = outbox.Event{Seq: 7, Stamp: noon, Kind: outbox.ConfigChanged, Namespace: "prod", Group: "shop", Name: "db.yaml",
		Revision: 40, User: "alice", Addr: "10.0.0.9", Reason: "larger pool"}
)

func service(kind outbox.Kind, name string) *outbox.Event {
	return &outbox.Event{Stamp: noon, Kind: kind, Namespace: "prod", Group: "g", Name: name}
}

func wantBody(t *testing.T, m Message, want string) {
	t.Helper()
	if m.Body != want {
		t.Errorf("got\n%s\nwant\n%s", m.Body, want)
	}
}

func TestEvent_HasTheDocumentedForm(t *testing.T) {
	m := source.Event(&change)
	wantBody(t, m, `{"type":"config.changed","timestamp":"2027-01-15T12:00:00.000Z","cluster":"c1","sequence":7,"data":{"namespace":"prod",`+
		`"group":"shop","dataId":"db.yaml","revision":40,"user":"alice","address":"10.0.0.9","reason":"larger pool",`+
		`"link":"https://rc.example.com/ui/config?dataId=db.yaml\u0026group=shop\u0026namespace=prod"}}`)
	if m.ID != "evt_1800014400000_40_7" {
		t.Errorf("id %s", m.ID)
	}
	wantBody(t, source.Skipped(outbox.Hook{Skipped: 5, SkippedAt: noon.Time, Progress: outbox.Progress{Announced: 2}}),
		`{"type":"webhook.skipped","timestamp":"2027-01-15T12:00:00.000Z","cluster":"c1","data":{"count":3,"total":5}}`)
}

func TestEvent_OfAStandingDrainHasItsOwnType(t *testing.T) {
	e := &outbox.Event{Stamp: noon, Kind: outbox.InstanceDrained, Namespace: "prod", Selector: "cluster=a,metadata.v=2"}
	wantBody(t, source.Event(e), `{"type":"standing_drain.set","timestamp":"2027-01-15T12:00:00.000Z","cluster":"c1","data":{"namespace":"prod",`+
		`"select":["cluster=a","metadata.v=2"],"link":"https://rc.example.com/ui/overrides?namespace=prod"}}`)
	wantBody(t, Message{Body: sentence(e)}, "The standing drain cluster=a,metadata.v=2 of prod was set")
}

func TestChat_ListsFewEvents(t *testing.T) {
	drain, up := service(outbox.InstanceDrained, "orders"), service(outbox.ServiceUp, "orders")
	drain.Instance, drain.Until, drain.User = registry.Address{IP: "::1", Port: 80}, noon.Time+60_000, "bob"
	up.Since = noon.Time - 90_000
	wantBody(t, Source{ClusterID: "0123456789"}.Chat(outbox.Backlog{Hook: outbox.Hook{Skipped: 2}, Events: []*outbox.Event{&change, drain, up}}),
		`rollcall cluster 01234567
Earlier events skipped because too many were waiting: 2
Jan 15 12:00:00 UTC Configuration prod/shop/db.yaml was changed by alice, revision 40: "larger pool"
Jan 15 12:00:00 UTC Instance [::1]:80 of prod/g/orders was drained by bob until Jan 15 12:01:00 UTC
Jan 15 12:00:00 UTC Service prod/g/orders has a healthy instance again after 1m30s`)
}

func TestChat_SumsUpAStormByItsOutcome(t *testing.T) {
	var b outbox.Backlog
	for i := range 500 {
		b.Events = append(b.Events, service(outbox.ServiceDown, fmt.Sprint("s", i)))
	}
	b.Events = append(b.Events, service(outbox.ServiceUp, "s0"))
	wantBody(t, source.Counts(b), `rollcall at rc.example.com
Events from Jan 15 12:00:00 UTC to Jan 15 12:00:00 UTC: 501
Services without a healthy instance: 499
Services with a healthy instance again: 1`)
	if text := source.Chat(b).Body; !strings.Contains(text, ": 499 (prod/g/s1, prod/g/s2, ") || !strings.Contains(text, "again: 1 (prod/g/s0)") {
		t.Error(text)
	}
}

func TestChat_UsersTextIsInertAndFits(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"<!channel>", `<at user_id="all">`, "@all", "<@u>", "[a](b)", "]", "(", "\nFORGED", "\u202e", "\u2028", "界", strings.Repeat("界", 150)})
	text := rapid.Map(rapid.SliceOfN(pieces, 1, 4), func(parts []string) string { return strings.Join(parts, "") })
	rapid.Check(t, func(t *rapid.T) {
		b := outbox.Backlog{Hook: outbox.Hook{Skipped: 1 << 60}}
		for range rapid.IntRange(1, 40).Draw(t, "events") {
			e := service(outbox.Kind(rapid.IntRange(1, int(outbox.KindEnd-1)).Draw(t, "kind")), text.Draw(t, "name"))
			e.User, e.Reason = text.Draw(t, "user"), text.Draw(t, "reason")
			e.Drafter = text.Draw(t, "drafter")
			b.Events = append(b.Events, e)
		}
		body := source.Chat(b).Body
		if len(body) > MaxChatBytes || !utf8.ValidString(body) || strings.ContainsAny(body, "<>@\u202e\u2028") ||
			strings.Contains(body, "](") || strings.Contains(body, "\nFORGED") || strings.Contains(body, "%!") {
			t.Fatalf("%d bytes: %s", len(body), body)
		}
	})
}

func TestSwitch_NamesTheSource(t *testing.T) {
	for text, e := range map[string]outbox.Event{
		"Service lab/G/pay falls back to dev":                   {Kind: outbox.ServiceSwitched, Name: "pay", To: "dev"},
		"Service lab/G/pay no longer falls back to dev":         {Kind: outbox.ServiceSwitched, Name: "pay", From: "dev"},
		"no healthy instance of its own, and falls back to dev": {Kind: outbox.ServiceDown, Name: "pay", To: "dev"},
		"The fallback of lab/G was set to dev":                  {Kind: outbox.ServiceSwitched, To: "dev"},
		"The fallback of lab/G was removed":                     {Kind: outbox.ServiceSwitched, From: "dev"},
	} {
		e.Namespace, e.Group = "lab", "G"
		chat, message := Source{}.Chat(outbox.Backlog{Events: []*outbox.Event{&e}}).Body, Source{}.Event(&e).Body
		if !strings.HasSuffix(chat, text) || !strings.Contains(message, `:"dev"`) || strings.Contains(message, "fallback.changed") != (e.Name == "") {
			t.Errorf("%s\n%s\nwant %s", chat, message, text)
		}
	}
}

func TestDraft_LinksToItsReviewAndHidesNoChange(t *testing.T) {
	source := Source{ExternalURL: "https://rc.example.com"}
	events := []*outbox.Event{{Kind: outbox.ConfigChanged, Namespace: "prod", Group: "G", Name: "a"}}
	for id := range uint64(maxListed) {
		events = append(events, &outbox.Event{Kind: outbox.ConfigDrafted, Namespace: "prod", Group: "G", Name: "a", Draft: 400 + id, User: "ann"})
	}
	for want, n := range map[string]int{
		"The draft 400 of prod/G/a was proposed for approval by ann\nhttps://rc.example.com/ui/configs?namespace=prod&draft=400": 2,
		"Configurations changed: 1 (prod/G/a)\nDrafts proposed for approval: 8 (draft 400 of prod/G/a, ":                         len(events),
	} {
		if got := source.Chat(outbox.Backlog{Events: events[:n]}).Body; !strings.Contains(got, want) {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

func TestDiscard_NamesBothPeopleAndTheReason(t *testing.T) {
	e := &outbox.Event{Stamp: noon, Kind: outbox.ConfigDiscarded, Namespace: "prod", Group: "G", Name: "a", Draft: 400, Drafter: "ann", User: "bob", Reason: "ask @all"}
	wantBody(t, source.Event(e), `{"type":"config.discarded","timestamp":"2027-01-15T12:00:00.000Z","cluster":"c1","data":{"namespace":"prod","group":"G",`+
		`"dataId":"a","draft":400,"draftedBy":"ann","user":"bob","reason":"ask @all","link":"https://rc.example.com/ui/configs?namespace=prod"}}`)
	wantBody(t, Message{Body: sentence(e)}, `The draft 400 of prod/G/a that ann proposed was discarded by bob: "ask ＠all"`)

	drafted := *e
	drafted.Kind = outbox.ConfigDrafted
	summary := source.summary(outbox.Backlog{Events: []*outbox.Event{&drafted, e}}, summaryNameBytes).Body
	if !strings.Contains(summary, "Drafts discarded: 1 (draft 400 of prod/G/a)") || strings.Contains(summary, "proposed") {
		t.Error(summary)
	}
}
