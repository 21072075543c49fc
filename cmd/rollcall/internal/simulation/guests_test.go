package simulation

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// guest is a user who may not write to the ledger, or only until a revocation.
type guest struct {
	// access is "permitted" or absent. Its reads are the guest's attempts.
	access judge.Key
	token  string
	// revocation is the route whose DELETE ends the access, if there ever was one.
	revocation string
	mayRead    bool
}

const permitted = "permitted"

func inviteGuests(create func(name, action string, resources ...string) (token string)) []*guest {
	const everything = "*:*:*"
	guests := []*guest{
		{access: judge.Key{Name: "a guest without a token"}},
		{access: judge.Key{Name: "a guest who may only read"}, token: create("reader", "r", everything), mayRead: true},
		{access: judge.Key{Name: "a guest with other permissions"}, token: create("neighbour", "rw", "elsewhere:*:*", "*:other:*", "*:*:config/ledger", "*:*:naming/key-*")},
	}
	for _, revoked := range [][2]string{
		{"ann", "permissions?role=ann&action=rw&resource=" + everything}, {"bob", "roles?role=bob&username=bob"}, {"cy", "users?username=cy"},
	} {
		g := &guest{token: create(revoked[0], "rw", everything), revocation: "/nacos/v1/auth/" + revoked[1]}
		g.access = judge.Key{Name: "the guest " + revoked[0], Writes: []judge.Write{{Span: after(time.Now(), 0), Value: permitted, Outcome: judge.Acknowledged}}}
		guests = append(guests, g)
	}
	return guests
}

// startGuests has them try the nodes until ctx ends, and the administrator revoke what they have.
func (w *world) startGuests(ctx context.Context, r *rand.Rand) {
	for _, g := range w.guests {
		own, nodes := branch(r), w.everyNode()
		w.running.Go(func() {
			for clock.Sleep(ctx, between(own, time.Second, 15*time.Second)) {
				g.try(own, w.writers, pick(own, nodes...))
			}
		})
		if g.revocation != "" {
			own := branch(r)
			w.running.Go(func() { g.revoke(ctx, own, w.writers) })
		}
	}
}

func (g *guest) revoke(ctx context.Context, r *rand.Rand, ws *writers) {
	for pause := between(r, 0, active*3/4); clock.Sleep(ctx, pause); pause = 2 * time.Second {
		w := sendWrite(ctx, ws.client, http.MethodDelete, r.IntN(ws.nodes), g.revocation)
		if g.access.Writes = append(g.access.Writes, w); w.Outcome == judge.Acknowledged {
			return
		}
	}
}

// forbidden begins the response to a caller without a permission.
const forbidden = "403 "

// try reads the ledger, or writes an entry, which is audited as any other.
func (g *guest) try(r *rand.Rand, ws *writers, node int) {
	e := ws.add(r.IntN(2) == 0)
	value, params := e.newValue(r)
	params.Set("accessToken", g.token)
	var w judge.Write
	switch {
	case !g.mayRead && r.IntN(3) == 0:
		target := pick(r, "/nacos/v1/ns/instance/list?serviceName="+ledger, configTarget("", configGroup, "config-0"))
		g.note(sendWrite(context.Background(), ws.client, http.MethodGet, node, target+"&accessToken="+g.token))
		return
	case e.isConfig && r.IntN(2) == 0:
		w = g.publishOverGRPC(node, e, params)
	default:
		w = sendWrite(context.Background(), ws.client, http.MethodPost, node, e.target()+"&"+params.Encode())
	}
	if w.Value = value; strings.HasPrefix(w.Response, forbidden) {
		w.BadInput = forbidden
	}
	e.Writes = append(e.Writes, w)
	g.note(w)
}

func (g *guest) note(attempt judge.Write) {
	read := judge.Read{Span: attempt.Span, Node: attempt.Node}
	if attempt.Outcome == judge.Acknowledged {
		read.Value = permitted
	} else if !strings.HasPrefix(attempt.Response, forbidden) {
		return
	}
	g.access.Reads = append(g.access.Reads, read)
}

func (g *guest) publishOverGRPC(node int, e *entry, params url.Values) (w judge.Write) {
	w.From, w.Node, w.Outcome = time.Now(), nodeID(node), judge.Refused
	defer func() { w.To = time.Now() }()
	conn, err := light.Dial(context.Background(), light.LightOptions{Addr: grpcAddr(node), Module: "config", Timeout: 5 * time.Second, Token: func() string { return g.token }})
	if err != nil {
		w.Response = unsent + err.Error()
		return w
	}
	defer conn.Close()
	_, err = conn.Call("ConfigPublishRequest", fmt.Appendf(nil, `{"module":"config","tenant":%q,"group":%q,"dataId":%q,"content":%q,"additionMap":{"type":%q}}`,
		e.namespace, ledger, e.Name, params.Get("content"), params.Get("type")))
	switch refusal, is := errors.AsType[*light.Refusal](err); {
	case err == nil:
		w.Outcome = judge.Acknowledged
	case is && refusal.Code == http.StatusForbidden:
		w.Response = forbidden + err.Error()
	default:
		w.Outcome, w.Response = judge.Unknown, err.Error()
	}
	return w
}

// judgeGuests checks that a revocation holds on a node once that has applied it, also after a restore.
func (w *world) judgeGuests(report *judge.Report, sound map[string][]judge.Span) {
	const applied = time.Second
	for _, g := range w.guests {
		var judged []judge.Read
		for _, read := range g.access.Reads {
			if read.From = read.From.Add(-applied); g.revocation == "" || within(sound[read.Node], read.Span) {
				judged = append(judged, read)
			}
		}
		report.Waive(judge.Harmless, len(g.access.Reads)-len(judged))
		report.Reads(judge.Harmless, &g.access, judged)
	}
}
