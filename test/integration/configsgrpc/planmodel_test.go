package configsgrpc

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var planSeeds = flag.Int("plan-seeds", 4, "the number of seeds that the model of plans plays")

// text is a content as its author knows it.
type text struct {
	content, author, rule string
	// over is the formal content at the time when a gray text was written.
	over string
}

// subscriber is a real listener.
type subscriber struct {
	*grpcclient.Client
	labels []string
	holds  string
}

// planModel plays changes of one key, and knows without the planner what they should do.
type planModel struct {
	t           *testing.T
	node        *cluster.Member
	random      *rand.Rand
	key         name
	subscribers []*subscriber
	// present is by gray name, and versions by revision.
	present  map[string]text
	versions map[uint64]past
	// formals are all formal contents so far.
	formals []string
	seen    map[string]int
	// rolledBack says that a rollback has brought the present formal text.
	rolledBack bool
}

type past struct {
	text
	gray string
}

func TestPlans_PredictWhatListenersHoldAndUndoNothingSilently(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node, seen := start(t, 1, nil).Leader(), map[string]int{}
		var subscribers []*subscriber
		for _, labels := range [][]string{{"zone=east", "v=2"}, {"zone=east", "v=1"}, {"zone=west", "v=2"}, {"zone=west", "v=1"}, {}} {
			setup := object{}
			for _, label := range labels {
				key, value, _ := strings.Cut(label, "=")
				setup["app_"+key] = value
			}
			subscribers = append(subscribers, &subscriber{Client: dial(t, node, setup), labels: labels})
		}
		for seed := range *planSeeds {
			m := &planModel{t: t, node: node, random: rand.New(rand.NewPCG(uint64(seed), 1)), subscribers: subscribers, seen: seen,
				key: name{Tenant: "model", Group: "G", DataID: fmt.Sprint("seed-", seed)}, present: map[string]text{}, versions: map[uint64]past{}}
			for _, s := range subscribers {
				s.holds = ""
			}
			m.catchUp()
			for step := range 40 {
				m.play(fmt.Sprint("text ", step))
			}
		}
		for _, kind := range []string{"stopped promotion", "plain promotion", "overtaken", "kept from some", "reaches none", "rollback", "second rollback", "repeat"} {
			if seen[kind] == 0 {
				t.Errorf("the seeds never led to the case %q: %v", kind, seen)
			}
		}
	})
}

func (m *planModel) post(path, author string, body apiv1.ConfigChanges, result any) int {
	m.t.Helper()
	raw, _ := json.Marshal(body)
	a, err := m.node.Call("POST", "/api/v1/configs/"+path, string(raw), "Content-Type: application/json", "User-Agent: "+author)
	if err != nil || json.Unmarshal([]byte(a.Body), result) != nil {
		m.t.Fatalf("%s %s: %v %v", path, raw, a, err)
	}
	return a.Status
}

// servedBy is the name of the content that a listener should get.
func (m *planModel) servedBy(s *subscriber) (best string) {
	most := 0
	for _, gray := range slices.Sorted(maps.Keys(m.present)) {
		rule := strings.Split(m.present[gray].rule, ",")
		if gray != "" && len(rule) > most && !slices.ContainsFunc(rule, func(label string) bool { return !slices.Contains(s.labels, label) }) {
			best, most = gray, len(rule)
		}
	}
	return best
}

// catchUp lets each listener do what an SDK does, and checks what it then holds.
func (m *planModel) catchUp() {
	m.t.Helper()
	for _, s := range m.subscribers {
		for len(s.ListenConfigs(m.key.Holding(s.holds))) > 0 {
			if s.holds = s.QueryConfig(m.key); s.holds == absent {
				s.holds = ""
			}
		}
		expect(m.t, fmt.Sprint(m.key.DataID, ": the listener with ", s.labels), s.holds, m.present[m.servedBy(s)].content)
	}
}

// repeat publishes the formal content again as an application does at its start, on a Nacos route.
func (m *planModel) repeat() {
	if formal, exists := m.present[""]; exists {
		m.subscribers[0].PublishConfig(m.key, formal.content, nil)
		formal.author = ""
		m.present[""] = formal
		m.seen["repeat"]++
	}
}

// choose returns a random change, and the content that it should make under a gray name.
func (m *planModel) choose(fresh string) (c apiv1.ConfigChange, gray string, want text) {
	c = apiv1.ConfigChange{Action: apiv1.ConfigPublish, Namespace: m.key.Tenant, Group: m.key.Group, DataID: m.key.DataID}
	gray = []string{"a", "b"}[m.random.IntN(2)]
	open, isOpen := m.present[gray]
	rule := []string{"zone=east", "zone=west", "v=2", "zone=east,v=2", "zone=wset"}[m.random.IntN(5)]
	switch pick := m.random.IntN(10); {
	case pick < 3 && isOpen:
		c.Action, c.Gray = apiv1.ConfigPromote, &apiv1.ConfigGray{Name: gray}
		return c, "", text{content: open.content}
	case pick == 3 && isOpen: // the same text for other clients
		c.Content, c.Gray, open.rule = open.content, &apiv1.ConfigGray{Name: gray, Rule: rule}, rule
		return c, gray, open
	case pick < 6:
		c.Content, c.Gray = fresh, &apiv1.ConfigGray{Name: gray, Rule: rule}
		return c, gray, text{content: fresh, rule: rule, over: m.present[""].content}
	case pick == 6 && len(m.versions) > 0:
		c.Action, c.Revision = apiv1.ConfigRollback, slices.Sorted(maps.Keys(m.versions))[m.random.IntN(len(m.versions))]
		return c, m.versions[c.Revision].gray, m.versions[c.Revision].text
	case pick == 7 && len(slices.Compact(slices.Clone(m.formals))) > 1:
		m.repeat()
		distinct := slices.Compact(slices.Clone(m.formals))
		c.Action = apiv1.ConfigRollback
		m.seen["rollback"]++
		return c, "", text{content: distinct[len(distinct)-2]}
	case pick == 8:
		m.repeat()
	}
	c.Content = fresh
	return c, "", text{content: fresh}
}

func (m *planModel) play(fresh string) {
	m.t.Helper()
	author := []string{"ann", "bob"}[m.random.IntN(2)]
	c, gray, want := m.choose(fresh)
	what := fmt.Sprintf("%s, %s: %s %v %d", m.key.DataID, fresh, c.Action, c.Gray, c.Revision)
	request := apiv1.ConfigChanges{Changes: []apiv1.ConfigChange{c}}
	var plan apiv1.ConfigPlan
	expect(m.t, what, m.post("plan", author, request, &plan), http.StatusOK)
	step, before := plan.Steps[0], m.present[gray]
	if c.Action == apiv1.ConfigRollback && c.Revision == 0 && m.rolledBack {
		expect(m.t, what+": the plan of a second rollback", step.Outcome, apiv1.StepRefused)
		expect(m.t, what+": its commit", m.post("changes", author, request, &apiv1.ConfigResult{}), http.StatusBadRequest)
		m.seen["second rollback"]++
		m.catchUp()
		return
	}
	expect(m.t, what+": the planned content", step.MD5, config.MD5(want.content))
	expect(m.t, what+": it replaces something", step.Replaces != nil, before.content != "")
	if step.Replaces != nil {
		expect(m.t, what+": what it replaces", step.Replaces.MD5, config.MD5(before.content))
		expect(m.t, what+": whose change it replaces", before.author == "" || step.Replaces.Author.Agent == before.author, true)
		c.IfRevision = &step.Replaces.Revision
	} else {
		c.IfRevision = new(uint64)
	}
	var result apiv1.ConfigResult
	if c.Action == apiv1.ConfigPromote {
		undoes := before.content != m.present[c.Gray.Name].over && before.content != want.content
		expect(m.t, what+": the plan stops", step.Outcome == apiv1.StepRefused, undoes)
		if m.seen[map[bool]string{true: "stopped promotion", false: "plain promotion"}[undoes]]++; undoes {
			expect(m.t, what+": unconfirmed", m.post("changes", author, request, &result), http.StatusConflict)
			m.catchUp()
			request.Allow = []string{apiv1.WarnLaterChange}
		}
	}
	if request.Changes[0] = c; gray == "" && m.random.IntN(8) == 0 { // the other author is faster
		m.subscribers[0].PublishConfig(m.key, "hotfix for "+fresh, nil)
		m.present[""], m.formals = text{content: "hotfix for " + fresh}, append(m.formals, "hotfix for "+fresh)
		expect(m.t, what+": overtaken", m.post("changes", author, request, &result), http.StatusPreconditionFailed)
		m.seen["overtaken"]++
		m.rolledBack = false
		m.catchUp()
		return
	}
	expect(m.t, what+": the commit", m.post("changes", author, request, &result), http.StatusOK)
	if step.Outcome != apiv1.StepRefused {
		expect(m.t, what+": the outcome", result.Steps[0].Outcome, step.Outcome)
	}
	if result.Changed {
		want.author = author
		m.present[gray], m.versions[result.Revisions[0]] = want, past{want, gray}
	}
	if c.Action == apiv1.ConfigPromote {
		delete(m.present, c.Gray.Name)
	}
	if gray == "" && want.content != before.content {
		m.rolledBack = c.Action == apiv1.ConfigRollback
	}
	if gray == "" {
		m.formals = append(m.formals, want.content)
	}
	m.catchUp()
	m.judge(what, step, gray)
}

// judge compares the counts of a plan with who holds which content now.
func (m *planModel) judge(what string, step apiv1.ConfigStep, gray string) {
	m.t.Helper()
	if step.Listeners == nil {
		expect(m.t, what+": without counts", step.Outcome, apiv1.StepUnchanged)
		return
	}
	holders := map[string]int{}
	for _, s := range m.subscribers {
		holders[m.servedBy(s)]++
	}
	expect(m.t, what+": listeners", *step.Listeners, apiv1.ConfigReach{Total: len(m.subscribers), Reached: holders[gray]})
	warned := slices.ContainsFunc(step.Warnings, func(w apiv1.ConfigWarning) bool { return w.Code == apiv1.WarnNoListener })
	if expect(m.t, what+": the warning of no listener", warned, gray != "" && holders[gray] == 0); warned {
		m.seen["reaches none"]++
	}
	if gray != "" {
		return
	}
	expect(m.t, what+": gray contents that stay", len(step.Stays), len(m.present)-1)
	for _, stay := range step.Stays {
		expect(m.t, what+": listeners of "+stay.Name, stay.Listeners, holders[stay.Name])
		m.seen["kept from some"] += stay.Listeners
	}
}
