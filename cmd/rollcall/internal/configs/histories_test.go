package configs

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

var planSeeds = flag.Int("plan-seeds", 4, "the number of seeds that the model of histories plays")

// firstListen is how long the slowest SDK takes from its start to its first listen. Until then no node knows it.
const firstListen = 6 * time.Second

// history plays the command line against a fleet, and judges only by exit codes, what is printed and what the applications hold.
type history struct {
	*fleet
	random *rand.Rand
	seen   map[string]int
	// flags follow each command that publishes. Every third history is strict.
	flags string
	// story is all that has happened, for the report of a failure.
	story []string

	// formals are the formal texts so far, and beta is the gray one, or empty.
	formals []string
	beta    string
	// betaBase is the formal text when the beta got its own. A later change that was rolled back leaves the trial valid.
	betaBase string
	canaries []string

	started map[string]time.Time
	refused map[string]bool
	// disturbed is when an application last came, went, was refused or was admitted.
	disturbed   time.Time
	texts, pods int
}

// action is a command line with what its author means.
type action struct {
	kind, line string
	// text is what the clients should get: all of them, or with gray those of the beta.
	text string
	gray bool
	// again is the exit code of a repetition after a success.
	again int
}

func playHistories(t *testing.T, kinds []string, play func(*history)) {
	seen := map[string]int{}
	for seed := range *planSeeds {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			nodes := []int{1, 1, 1, 3}[seed%4]
			withFleet(t, nodes, func(f *fleet) {
				h := &history{fleet: f, random: rand.New(rand.NewPCG(uint64(seed), 2)), seen: seen, formals: []string{"v: 1"},
					started: map[string]time.Time{}, refused: map[string]bool{}}
				h.flags = []string{" --wait", " --wait", " --strict --wait"}[seed%3]
				for range 6 {
					h.startPod(h.newHost())
				}
				time.Sleep(time.Minute)
				play(h)
			})
		})
	}
	t.Log(seen)
	for _, kind := range kinds {
		if seen[kind] == 0 {
			t.Errorf("the seeds never led to %q", kind)
		}
	}
}

func TestHistories_ASuccessMeansThatTheClientsHaveTheText(t *testing.T) {
	kinds := []string{"publish", "share", "widen", "promote", "end", "rollback", "approved", "repeated", "named",
		"stop " + apiv1.WarnLeftoverBeta, "stop " + apiv1.WarnRefusedClient, "stop " + apiv1.WarnLostCanary}
	playHistories(t, kinds, func(h *history) {
		for range 25 {
			h.mayDisturb()
			h.perform(h.anyAction(), h.mayDisturb)
		}
	})
}

func TestHistories_HealthyOnesNeverStop(t *testing.T) {
	playHistories(t, []string{"publish", "share", "widen", "promote", "end", "rollback", "approved", "repeated", "rollout"}, func(h *history) {
		for range 6 {
			for _, next := range h.release() {
				if h.random.IntN(3) == 0 {
					h.rollOut()
				}
				if r := h.perform(next(), func() {}); r.Code != 0 {
					h.fail("a healthy history has stopped")
				}
			}
		}
	})
}

// release is the steps of one change, as the guide has them.
func (h *history) release() []func() action {
	return [][]func() action{
		{h.publish},
		{h.publish, h.rollback},
		{h.share, h.end},
		{h.share, h.widen, h.promote},
		{h.share, h.widen, h.promote, h.rollback},
	}[h.random.IntN(5)]
}

func (h *history) anyAction() action {
	choices := []func() action{h.publish, h.republish, h.share, h.share}
	if len(h.formals) > 1 {
		choices = append(choices, h.rollback, h.rollback)
	}
	if h.beta != "" {
		choices = append(choices, h.widen, h.widen, h.promote, h.promote, h.end)
	}
	return choices[h.random.IntN(len(choices))]()
}

func (h *history) formal() string { return h.formals[len(h.formals)-1] }

func (h *history) setting(kind, text, flags string) action {
	h.write("next", text)
	return action{kind: kind, line: "configs set orders.yaml -f $DIR/next" + flags, text: text, gray: flags != ""}
}

func (h *history) newText() string {
	h.texts++
	return fmt.Sprint("text: ", h.texts)
}

func (h *history) publish() action   { return h.setting("publish", h.newText(), "") }
func (h *history) republish() action { return h.setting("republish", h.formal(), "") }
func (h *history) share() action     { return h.setting("share", h.newText(), " --gray-share 1") }
func (h *history) widen() action     { return h.setting("widen", h.beta, " --gray-share 50%") }

func (h *history) promote() action {
	return action{kind: "promote", line: "configs promote orders.yaml beta --yes", text: h.beta, again: cli.ExitNotFound}
}

func (h *history) end() action {
	return action{kind: "end", line: "configs delete orders.yaml --gray beta --yes", text: h.formal(), again: cli.ExitNotFound}
}

func (h *history) rollback() action {
	return action{kind: "rollback", line: "configs rollback orders.yaml", text: h.formals[len(h.formals)-2], again: cli.ExitUsage}
}

var allowAdvice = regexp.MustCompile(`pass (--allow (\S+))`)

// perform carries an action out, directly or through a draft, and returns the first result. meanwhile runs while a draft waits.
func (h *history) perform(a action, meanwhile func()) clitest.Result {
	line := a.line + h.flags
	if a.kind == "end" {
		line = a.line + " --wait"
	}
	if h.random.IntN(3) == 0 {
		drafted := h.run(a.line + " --draft")
		id := regexp.MustCompile(`^Draft (\d+) `).FindStringSubmatch(drafted.Stdout)
		if id == nil {
			return drafted
		}
		sameChoice := !a.gray || time.Since(h.disturbed) > time.Minute // a share is chosen among those that listen now
		if sameChoice && !strings.Contains(h.run(a.line+" --draft").Stdout, id[0]+"already waits") {
			h.fail("a repetition has made another draft")
		}
		meanwhile()
		line = "configs approve --yes " + id[1] + h.flags
		a.again = cli.ExitNotFound
	}
	settled := time.Since(h.disturbed) > time.Minute
	first := h.judge(a, line)
	last := first
	if stop := allowAdvice.FindStringSubmatch(first.Stderr); stop != nil && first.Code == cli.ExitDiffers {
		for code := range strings.SplitSeq(stop[2], ",") {
			h.seen["stop "+code]++
		}
		if h.random.IntN(2) == 0 {
			line += " " + stop[1]
			last = h.judge(a, line)
		}
	}
	// A percentage is one of those that listen now, so it means the same only while nobody comes or goes.
	if last.Code == 0 && (settled || !strings.Contains(line, "%")) && h.random.IntN(2) == 0 {
		h.repeat(a, line, settled)
	}
	return first
}

// judge runs a line, and checks what its exit code promises.
func (h *history) judge(a action, line string) clitest.Result {
	before := h.versions()
	known := slices.DeleteFunc(h.hosts(), func(ip string) bool { return time.Since(h.started[ip]) < firstListen })
	r := h.run(line)
	held := h.held()
	changed := h.versions()[0].Revision != before[0].Revision
	if changed && strings.Contains(strings.ToLower(r.Stderr), "nothing was changed") {
		h.fail("the command says that it has changed nothing")
	}
	if changed {
		h.follow(a)
	}
	if r.Code != 0 {
		return r
	}
	h.seen[a.kind]++
	if strings.Contains(line, "approve") {
		h.seen["approved"]++
	}
	for _, ip := range known {
		switch {
		case !h.isFor(a, ip) || held[ip] == a.text:
		case regexp.MustCompile(`Warning: .*` + regexp.QuoteMeta(ip) + `\b`).MatchString(r.Stderr):
			h.seen["named"]++
		default:
			h.fail(fmt.Sprintf("%s holds %q instead of %q, and is not named", ip, held[ip], a.text))
		}
	}
	return r
}

func (h *history) isFor(a action, ip string) bool {
	canary := slices.Contains(h.canaries, ip)
	if a.gray {
		return canary
	}
	onTrial := a.kind == "republish" && canary && h.betaBase == h.formal()
	return !onTrial
}

// follow takes over an action that has been committed. Only the choice of canaries is read from the node.
func (h *history) follow(a action) {
	if a.kind == "promote" || a.kind == "end" {
		h.beta = ""
		h.canaries = nil
	}
	switch {
	case a.gray:
		if a.text != h.beta {
			h.betaBase = h.formal()
		}
		h.beta = a.text
		h.canaries = nil
		rule := strings.Split(h.versions()[0].Gray.Rule, ",")
		for _, address := range rule {
			h.canaries = append(h.canaries, h.hostsAt(address)...)
		}
	case a.text != h.formal():
		h.formals = append(h.formals, a.text)
	}
}

// repeat runs a line that has succeeded again, as a retried job does.
func (h *history) repeat(a action, line string, settled bool) {
	time.Sleep(10 * time.Second)
	before := h.held()
	r := h.run(line)
	time.Sleep(10 * time.Second)
	if after := h.held(); !maps.Equal(before, after) {
		h.fail(fmt.Sprintf("the repetition has changed texts:\n%v\n%v", before, after))
	}
	if settled && len(h.refused) == 0 && !strings.Contains(line, "--allow") && r.Code != a.again {
		h.fail(fmt.Sprint("the repetition should exit with ", a.again))
	}
	h.seen["repeated"]++
}

func (h *history) versions() []apiv1.ConfigVersion {
	return decoded[[]apiv1.ConfigVersion](h.shell, "configs history orders.yaml")
}

func (h *history) held() map[string]string {
	held := map[string]string{}
	for ip, a := range h.apps {
		held[ip] = a.holds()
	}
	return held
}

func (h *history) run(line string) clitest.Result {
	r := h.Exec(line)
	h.tell("%s: exit %d\n%s%s", line, r.Code, r.Stdout, r.Stderr)
	return r
}

func (h *history) tell(format string, args ...any) {
	h.story = append(h.story, time.Now().Format("15:04:05.000 ")+strings.TrimSpace(fmt.Sprintf(format, args...)))
}

func (h *history) fail(why string) {
	h.T.Helper()
	h.T.Fatalf("%s, after:\n%s", why, strings.Join(h.story[max(len(h.story)-12, 0):], "\n"))
}
