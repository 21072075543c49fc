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
	// waitTimeout is that of the recipe in docs/consumers.md. A hook asks again after hookTimeout.
	waitTimeout, hookTimeout = time.Minute, 5 * time.Second
)

// success is a wait that has succeeded.
type success struct {
	at time.Time
	apiv1.Rollout
}

// leftOutAs is why the result names the consumer on a host as left out, or "".
func (s success) leftOutAs(host netip.Addr) string {
	for _, c := range s.LeftOut {
		if ip, _, _ := strings.Cut(c.Address, ":"); ip == host.String() {
			return c.LeftOutAs
		}
	}
	return ""
}

// wait is a pipeline's wait for consumers, which it repeats after a timeout.
type wait struct {
	judge.Span
	ignoresSilent bool
	// weight is what consumers are to have for the instance, and 0 if they are to lack it.
	weight float64
	result apiv1.Rollout
	// timeouts has what the earlier attempts said.
	timeouts string
}

func (w *wait) over() bool { return w.result.Done || w.result.Failure != "" }

// beginWait returns nil if too many waits are under way.
func (op *operator) beginWait(r *rand.Rand) *wait {
	w := &wait{Span: since(time.Now()), ignoresSilent: r.IntN(4) > 0}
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
	<-op.waiting
}

// goesOn pauses after an attempt that has timed out.
func (op *operator) goesOn(w *wait, said string) bool {
	if w.over() {
		return false
	}
	w.timeouts += fmt.Sprintf("\n    %s %.700s", judge.Clock(time.Now()), said)
	return time.Until(op.lastWait) > 2*time.Second && clock.Sleep(op.ctx, 500*time.Millisecond)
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
	args := append(o.commandLine(what.name, what.flags...), "--wait", "-o", "json")
	if w.ignoresSilent {
		args = append(args, "--ignore", "silent")
	}
	for ; ; node++ {
		began := time.Now()
		ran := rollcall(append(args, op.through(node), "--wait-timeout", min(waitTimeout, time.Until(op.lastWait)).String())...)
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
	}
}

// waitAsHook asks the route whether anybody can still call an instance, and another node after an error.
func (op *operator) waitAsHook(r *rand.Rand, o *offer, node int) {
	w := op.beginWait(r)
	if w == nil {
		return
	}
	defer op.endWait(o, w)
	target := fmt.Sprintf("/api/v1/subscribers/wait?timeout=%v&namespace=%s&service=%s&instance=%s&limit=1000", hookTimeout, o.service.namespaceID(), o.service.name, o.addr)
	if w.ignoresSilent {
		target += "&ignore=silent"
	}
	for {
		w.result = apiv1.Rollout{}
		status, body, err := request(op.ctx, op.hooks, http.MethodGet, node%len(op.nodes), target)
		if err != nil || status != http.StatusOK || json.Unmarshal([]byte(body), &w.result) != nil {
			node, body = node+1, fmt.Sprint(body, err)
		}
		if !op.goesOn(w, body) {
			return
		}
	}
}
