package configs

import (
	"testing"
)

func TestWritesRestOnWhatWasSeen(t *testing.T) {
	scenarios(t, smallTeam, map[string]func(team){
		"a gray publish rests on the formal content": grayOverLaterChange,
		"a deletion rests on the gray contents":      deletionOverNewGray,
		"a plan lists the attributes that change":    plannedAttributes,
		"a corrected draft replaces the old one":     correctedDraft,
		"an author sees what became of a draft":      decidedDrafts,
	})
}

var beta = setting("a.yaml", "pool: 2") + `,"gray":{"name":"beta","rule":"127.0.0.9"}`

func (c client) plannedAsOf(change string) (condition string) {
	return `,"asOf":` + c.native("POST", "/configs/plan", c.changes(change)).at("steps.0.asOf")
}

func grayOverLaterChange(m team) {
	seen := m.admin.plannedAsOf(beta)
	m.admin.put("a.yaml", "pool: 1\nfix: true")
	m.admin.native("POST", "/configs/changes", m.admin.changes(beta+seen)).has(412, "has changed since revision")
	m.dev.propose(beta+seen).has(412, "has changed since revision")

	seen = m.admin.plannedAsOf(beta)
	m.admin.put("a.yaml", "pool: 1\nfix: true")
	m.dev.propose(beta+seen).shows("changed", "true")
	m.admin.native("POST", "/configs/changes", m.admin.changes(beta+seen)).shows("changed", "true")
}

func deletionOverNewGray(m team) {
	const deletion = `"action":"delete","dataId":"a.yaml"`
	seen := m.admin.plannedAsOf(deletion)
	m.admin.native("POST", "/configs/changes", m.admin.changes(beta)).shows("changed", "true")
	m.admin.native("POST", "/configs/changes", m.admin.changes(deletion+seen)).has(412, "has changed since revision")
	m.reader.holds("a.yaml", "pool: 1")
}

func plannedAttributes(m team) {
	plan := func(change string) response { return m.admin.native("POST", "/configs/plan", m.admin.changes(change)) }
	plan(setting("a.yaml", "pool: 1")+`,"description":"new"`).shows("steps.0.attributes.description", "new")
	plan(setting("a.yaml", "pool: 2")).shows("steps.0.attributes", "<missing>")
}

func correctedDraft(m team) {
	old := m.dev.draft(setting("a.yaml", "pool: 200"))
	correct := func(c client, content string) response {
		return c.native("POST", "/configs/drafts?replaces="+old, c.changes(setting("a.yaml", content)))
	}
	correct(m.lead, "pool: 20").has(403, "is not yours")
	correct(m.dev, "pool: 1").has(409, "discard it instead")
	m.lead.hasDrafts(old)

	id := correct(m.dev, "pool: 20").at("draft.id")
	m.lead.hasDrafts(id)
	correct(m.dev, "pool: 20").shows("changed", "false", "draft.id", id)
	correct(m.dev, "pool: 30").has(404, "was replaced by draft "+id)
	m.lead.approve(old).has(404, "was replaced by draft "+id)
	m.lead.approve(id).shows("changed", "true")
	m.reader.holds("a.yaml", "pool: 20")
}

func decidedDrafts(m team) {
	decided := func(c client) response { return c.native("GET", "/configs/drafts?decided=true", "") }
	one := m.dev.draft(setting("a.yaml", "pool: 200"))
	two := m.dev.draft(setting("a.yaml", "pool: 2"), setting("b.yaml", "pool: 2"))
	m.lead.discard(one+"&reason=too+large").shows("changed", "true")
	m.peer.approve(two+"&reason=fine").shows("changed", "true")
	decided(m.dev).shows("items.*.id", one+" "+two, "items.*.decision.outcome", "discarded approved", "items.*.decision.by.user", "lead peer",
		"items.0.decision.reason", "too large", "items.1.decision.reason", "fine", "items.1.decision.keys", "2", "items.0.own", "true")
	m.dev.review(one).has(404, "was discarded by lead")
	decided(m.reader).shows("items.*.id", one)

	m.admin.native("DELETE", "/permission?role=reader&resource="+shop+"&action=r", "").has(200, "")
	decided(m.reader).shows("total", "0")
	m.reader.review(one).has(404, "that you may see")
}
