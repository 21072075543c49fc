package simulation

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// That both occur shows that waits meet empty lists.
const (
	waitSucceeded    = "a wait for consumers succeeds"
	waitMeetsOldList = "a wait finds a consumer that ignores an empty list"
)

const (
	// waitsAtOnce leaves most instances to other events while a restarted node holds up all waits.
	waitsAtOnce = 3
	// Few commands have the timeout of the recipe in docs/guide/deploy.md, since a node asks all members five times a second.
	// The other attempts have shortTimeout. After that the pipeline asks for the progress, with waitPause in between.
	recipeTimeout, shortTimeout, waitPause = time.Minute, 3 * time.Second, 2 * time.Second
)

// success is a wait that has succeeded.
type success struct {
	at time.Time
	apiv1.Rollout
}

// leftOutAs is why the result names the consumer on a host as left out, or "".
func (s success) leftOutAs(host netip.Addr) string {
	for _, c := range s.LeftOut {
		if isOn(c, host) {
			return c.LeftOutAs
		}
	}
	return ""
}

func isOn(c apiv1.Subscriber, host netip.Addr) bool {
	ip, _, _ := strings.Cut(c.Address, ":")
	return ip == host.String()
}

// wait is a pipeline's wait for consumers, which it repeats after a timeout.
type wait struct {
	judge.Span
	ignoresSilent, ignoresLinks bool
	// weight is what consumers are to have for the instance, and 0 if they are to lack it.
	weight float64
	result apiv1.Rollout
	// attempts are those that have timed out or failed.
	attempts []attempt
}

type attempt struct {
	ended time.Time
	said  string
}

// saidBy is what the last attempt before a time has said.
func (w *wait) saidBy(t time.Time) (said string) {
	for _, a := range w.attempts {
		if said == "" || a.ended.Before(t) {
			said = judge.Clock(a.ended) + " " + a.said
		}
	}
	return said
}

func (w *wait) over() bool { return w.result.Done || w.result.Failure != "" }

// beginWait returns nil if too many waits are under way.
func (op *operator) beginWait(r *rand.Rand) *wait {
	w := &wait{Span: since(time.Now()), ignoresSilent: r.IntN(4) > 0, ignoresLinks: op.linked && r.IntN(5) == 0}
	select {
	case op.waiting <- struct{}{}:
		return w
	default:
		return nil
	}
}

func (op *operator) endWait(o *offer, w *wait) {
	w.To = time.Now()
	o.waits = append(o.waits, *w)
	time.Sleep(time.Second) // in which a consumer can show a success to be false
	<-op.waiting
}

// goesOn pauses after an attempt that has timed out.
func (op *operator) goesOn(w *wait, said string) bool {
	if w.over() {
		return false
	}
	w.attempts = append(w.attempts, attempt{time.Now(), said})
	pause := waitPause
	if op.linked && len(w.attempts) > 3 { // each attempt costs both clusters, and a partition lasts for minutes
		pause += linkLag
	}
	return time.Now().Before(op.lastWait) && clock.Sleep(op.ctx, pause)
}

// carryOutAndWait runs a command with --wait, or follows it with a hook's wait.
func (op *operator) carryOutAndWait(r *rand.Rand, o *offer, node int, what order) {
	if what.change.Op == judge.Drain && r.IntN(2) == 0 {
		op.carryOut(o, node, what)
		op.waitAsHook(r, o, node)
		return
	}
	w := op.beginWait(r)
	if w == nil {
		op.carryOut(o, node, what)
		return
	}
	defer op.endWait(o, w)
	w.weight = what.change.Weight
	timeout := shortTimeout
	if r.IntN(12) == 0 && (!op.linked || r.IntN(3) == 0) {
		timeout = recipeTimeout
	}
	args := append(o.commandLine(what.name, what.flags...), "--wait", "--wait-timeout", timeout.String(), "-o", "json")
	if w.ignoresSilent {
		args = append(args, "--ignore", "silent")
	}
	if w.ignoresLinks {
		args = append(args, "--ignore", "links")
	}
	for ; ; node++ {
		began := time.Now()
		ran := rollcall(append(args, op.through(node))...)
		var printed struct{ Wait apiv1.Rollout }
		err := outcome(ran)
		if ran.Code == cli.ExitDiffers { // the change is made
			err = nil
		}
		if err == nil && (json.Unmarshal([]byte(ran.Stdout), &printed) != nil || printed.Wait.Done != (ran.Code == cli.ExitOK)) {
			op.story.check(judge.Awaited, false, "the result of %q does not fit its exit code: %+v", args, ran)
		}
		effects{o: what.change}.record(began, err)
		if w.result = printed.Wait; !op.goesOn(w, ran.Stderr) {
			return
		}
		if err == nil {
			op.ask(o, w, node, 0)
			return
		}
	}
}

// waitAsHook waits until nobody can call an instance.
func (op *operator) waitAsHook(r *rand.Rand, o *offer, node int) {
	if w := op.beginWait(r); w != nil {
		op.ask(o, w, node, shortTimeout)
		op.endWait(o, w)
	}
}

// ask goes on with a wait through the route, and at another node after an error.
func (op *operator) ask(o *offer, w *wait, node int, timeout time.Duration) {
	op.askAt(o.waitTarget(w.weight == 0), w, node, timeout)
}

func (o *offer) waitTarget(removes bool) string {
	target := fmt.Sprintf("/api/v1/subscribers/wait?namespace=%s&service=%s&limit=1000", o.service.namespaceID(), o.service.name)
	if removes {
		target += "&instance=" + o.addr.String()
	}
	return target
}

func (op *operator) askAt(target string, w *wait, node int, timeout time.Duration) {
	if w.ignoresSilent {
		target += "&ignore=silent"
	}
	if w.ignoresLinks {
		target += "&ignore=links"
	}
	var flags []string
	for ; ; timeout = 0 {
		if w.result.Revision != 0 && w.result.Failure == "" {
			flags = []string{apiv1.KnownHeader}
		}
		w.result = apiv1.Rollout{}
		status, body, err := request(op.ctx, op.hooks, http.MethodGet, op.nodes[node%len(op.nodes)], fmt.Sprint(target, "&timeout=", timeout), flags...)
		if err != nil || status != http.StatusOK || json.Unmarshal([]byte(body), &w.result) != nil {
			node, body = node+1, fmt.Sprint(body, err)
		}
		if !op.goesOn(w, body) {
			return
		}
	}
}
