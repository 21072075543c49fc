package dispatch

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

type payload struct {
	Type     string
	Sequence int
	Data     struct {
		Member string
		Count  int
	}
}

// accepted are the messages that the receiver took since the last call, without repeats.
func (w *world) accepted() (all []payload) {
	bodies := map[string]string{}
	for _, r := range w.take() {
		var p payload
		if err := json.Unmarshal([]byte(r.body), &p); err != nil || bodies[r.id] != "" && bodies[r.id] != r.body {
			w.t.Errorf("%s has another body, or none: %v", r.id, err)
		}
		if r.status == http.StatusOK && bodies[r.id] == "" {
			all, bodies[r.id] = append(all, p), r.body
		}
	}
	return all
}

func (w *world) wantState(state, problem string, pending int) {
	w.t.Helper()
	status := w.node("n3").Status(w.t.Context())
	if h := status.Items[0]; h.State != state || !strings.Contains(status.Problem+h.Problem, problem) || h.Pending != pending {
		w.t.Errorf("%+v, want %s with %q and %d pending", status, state, problem, pending)
	}
}

func TestDelivery_IsCompleteAndInOrderThroughElectionsAndAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, webhook.Standard)
		w.happen(1000, "")
		for _, next := range []string{"n2", "n3"} {
			time.Sleep(1500 * time.Millisecond)
			w.elect(next)
		}
		time.Sleep(1500 * time.Millisecond)
		w.responds(http.StatusServiceUnavailable, "")
		w.elect("n1")
		time.Sleep(time.Minute)
		w.wantState(apiv1.WebhookFailing, "503", 700)
		if m := w.node("n3").Status(t.Context()).Items[0].Refused; m != nil {
			t.Errorf("a receiver that is down is said to refuse %+v", m)
		}
		w.responds(http.StatusOK, "")
		time.Sleep(time.Minute)
		w.wantState(apiv1.WebhookOK, "", 0)
		got := w.accepted()
		for i, p := range got {
			if p.Sequence != i+1 {
				t.Fatalf("message %d is event %d", i+1, p.Sequence)
			}
		}
		if w.stop(); len(got) != 1000 || w.commits > 20 {
			t.Errorf("%d events with %d commits", len(got), w.commits)
		}
	})
}

func TestDelivery_AnnouncesExactlyWhatItSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, webhook.Standard)
		const bursts, burst = 4, 2000
		for range bursts { // each overtakes events that are on their way
			w.happen(burst, strings.Repeat("x", 4*outbox.MaxBytes/burst))
			time.Sleep(750 * time.Millisecond)
		}
		time.Sleep(time.Minute)
		events, skipped := 0, 0
		for _, p := range w.accepted() {
			if skipped += p.Data.Count; p.Type != "webhook.skipped" {
				events++
			}
		}
		if skipped == 0 || events+skipped != bursts*burst {
			t.Errorf("%d delivered and %d announced as skipped, of %d", events, skipped, bursts*burst)
		}
	})
}

func TestChat_KeepsItsPaceThroughElections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "dingtalk")
		for second := range 60 {
			if w.happen(100, ""); second%10 == 9 {
				w.elect([]string{"n1", "n2"}[second/10%2])
			}
			time.Sleep(time.Second)
		}
		time.Sleep(time.Minute)
		if n := len(w.take()); n < chatBurst || n > 9 {
			t.Errorf("%d messages", n)
		}
		w.wantState(apiv1.WebhookOK, "", 0)
	})
}

func TestPace_OfAClockThatWasAheadDelaysLittle(t *testing.T) {
	now := time.Now()
	ahead := now.AddDate(1, 0, 0).UnixMilli()
	if wait, later := paceWait(ahead, now), paceWait(paceAfter(ahead, now), now.Add(chatEvery)); wait != chatEvery || later != 0 {
		t.Errorf("waits %v, then %v", wait, later)
	}
}

func TestChat_ARefusedTextDoesNotBlockIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "dingtalk")
		w.locked(func() {
			w.respond = func(body string) (int, string) {
				if strings.Contains(body, "rude") {
					return http.StatusOK, `{"errcode":430102}`
				}
				return http.StatusOK, `{"errcode":0}`
			}
		})
		w.happen(1, "rude")
		time.Sleep(time.Minute)
		if got := w.take(); len(got) != plainAfter+1 || !strings.Contains(got[plainAfter].body, "Configurations changed: 1") {
			t.Errorf("%+v", got)
		}
		w.wantState(apiv1.WebhookOK, "", 0)
	})
}

func TestTest_TellsTheTruthAndEndsAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "dingtalk")
		test := func(accepted bool, problem string) {
			t.Helper()
			if r, err := w.node("n2").Test(t.Context(), "ops"); err != nil || r.Accepted != accepted || !strings.Contains(r.Problem, problem) || r.Node != "n1" {
				t.Errorf("%+v, %v", r, err)
			}
		}
		w.responds(http.StatusOK, `{"errcode":410100}`)
		w.happen(1, "")
		test(false, "410100")
		test(false, "nothing was sent")
		time.Sleep(5 * time.Minute)
		if n := len(w.take()); n != 2 {
			t.Errorf("%d requests to a chat that wants a pause", n)
		}
		w.responds(http.StatusOK, `{"errcode":0}`)
		test(true, "")
		time.Sleep(2 * chatGather)
		w.wantState(apiv1.WebhookOK, "", 0)
		if _, err := w.node("n2").Test(t.Context(), "other"); !errors.Is(err, ErrNoSuchWebhook) {
			t.Error(err)
		}
	})
}

func TestMembers_AreReportedOnceWhoeverLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, webhook.Standard)
		want := func(events ...string) {
			t.Helper()
			time.Sleep(time.Minute)
			var got []string
			for _, p := range w.accepted() {
				got = append(got, p.Type+" "+p.Data.Member)
			}
			if !slices.Equal(got, events) {
				t.Errorf("%q, want %q", got, events)
			}
		}
		w.locked(func() { w.members["n3"] = nil })
		time.Sleep(3 * time.Second)
		w.start("n3", w.hook(webhook.Standard))
		want()
		w.elect("n2")
		w.locked(func() { w.members["n1"] = nil })
		want("member.lost n1")
		w.elect("n3")
		want()
		w.start("n1", w.hook(webhook.Standard))
		w.elect("n1")
		w.locked(func() { w.members["n2"] = nil })
		want("member.back n1", "member.lost n2")
		w.locked(func() { delete(w.members, "n2") })
		want()
		if w.stop(); len(w.box.Lost()) != 0 {
			t.Errorf("a removed member stays lost: %q", w.box.Lost())
		}
	})
}

func TestBacklog_StaysUntilNoMemberHasTheWebhook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, webhook.Standard)
		w.start("n2")
		w.elect("n2")
		w.happen(3, "")
		time.Sleep(time.Minute)
		w.wantState(apiv1.WebhookWaiting, "of n1, n3, but not of the leader n2", 3)

		w.start("n3")
		w.locked(func() { w.members["n1"] = nil })
		time.Sleep(time.Minute)
		w.wantState(apiv1.WebhookWaiting, "once all members respond", 4)

		w.start("n1")
		time.Sleep(time.Minute)
		if status := w.node("n3").Status(t.Context()); len(status.Items) != 0 || len(w.take()) != 0 {
			t.Errorf("%+v", status)
		}
	})
}

func TestStatus_SaysWhyNothingIsDelivered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, webhook.Standard)
		time.Sleep(time.Second)
		w.wantState(apiv1.WebhookOK, "", 0)
		w.locked(func() { w.leader = "" })
		w.wantState(apiv1.WebhookWaiting, "no leader", 0)
	})
}

func TestChat_GetsTheTextsAfterAFaultThatWasNotTheirs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "dingtalk")
		w.responds(http.StatusOK, `{"errcode":-1}`)
		w.happen(1, "the reason")
		time.Sleep(time.Hour)
		// Each attempt sends the text and then the counts. A chat that returns between the two has refused the text,
		// so this one returns in the pause before the next attempt, whose length is random.
		for end := time.Now().Add(time.Minute); ; time.Sleep(time.Second) {
			synctest.Wait()
			if time.Until(w.node("n1").find("ops").outcome().nextAttempt) > 0 {
				break
			} else if time.Now().After(end) {
				t.Fatal("no pause between the attempts")
			}
		}
		w.take()
		w.responds(http.StatusOK, `{"errcode":0}`)
		time.Sleep(time.Minute)
		if got := w.take(); len(got) != 1 || !strings.Contains(got[0].body, "the reason") {
			t.Errorf("%+v", got)
		}
	})
}

// Such a receiver may well have shown the message.
func TestChat_IsNotFloodedAfterAnUnknownResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "slack")
		w.responds(http.StatusOK, `{"success":true}`)
		w.happen(1, "")
		time.Sleep(9 * time.Minute)
		if got := w.take(); len(got) != 1 {
			t.Errorf("%d messages", len(got))
		}
	})
}

func TestSkip_PassesARefusedNoticeWhileTheOutboxOverflows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, webhook.Standard)
		w.responds(http.StatusBadRequest, "")
		w.happen(outbox.MaxEvents+1, "")
		time.Sleep(time.Minute)
		w.happen(1, "")
		refused := w.node("n3").Status(t.Context()).Items[0].Refused
		if refused == nil || refused.Type != "webhook.skipped" {
			t.Fatalf("%+v", refused)
		}
		w.happen(1, "")
		if _, err := w.node("n3").Skip(t.Context(), "ops", refused.ID); err != nil {
			t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
		if next := w.node("n3").Status(t.Context()).Items[0].Refused; next == nil || next.Type != "config.changed" {
			t.Errorf("%+v", next)
		}
	})
}
