package configs

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

// team shares the group `shop`: dev may draft, lead and peer may also approve, reader only reads.
type team struct {
	nodes                          *cluster.Cluster
	admin, dev, lead, peer, reader client
}

const shop = ":shop:config/*"

func startTeam(t *testing.T, size int, tweak func(*server.Options)) team {
	nodes := start(t, size, func(o *server.Options) {
		o.Auth, o.Stdout = true, io.Discard
		if tweak != nil {
			tweak(o)
		}
	})
	nodes.Until("the administrator", func() bool { return len(nodes.Leader().Node.State().Accounts().Users) > 0 })
	m := team{nodes: nodes}
	m.admin = m.as(newClient(t, nodes.Leader()).in("shop"), "admin")
	return m
}

func teamOf(t *testing.T, size int, tweak func(*server.Options)) team {
	m := startTeam(t, size, tweak)
	m.dev, m.reader = m.hire("dev", "rd"), m.hire("reader", "r")
	m.lead, m.peer = m.hire("lead", "rda"), m.hire("peer", "rda")
	m.admin.put("a.yaml", "pool: 1")
	m.nodes.Sync()
	return m
}

func smallTeam(t *testing.T) team { return teamOf(t, 1, nil) }

func (m team) commit(c command.Command) {
	m.admin.t.Helper()
	if _, err := m.admin.node.Node.Raft().Propose(m.admin.t.Context(), c); err != nil {
		m.admin.t.Fatalf("%T: %v", c, err)
	}
}

// as spares the cost of a password hash.
func (m team) as(c client, name string) client {
	accounts := c.node.Node.State().Accounts
	user, _ := accounts().User(name)
	return c.anonymous().with("Authorization: Bearer " + auth.New(auth.Options{Accounts: accounts}).Token(user))
}

// hire adds a user with a role of the same name.
func (m team) hire(name, action string) client {
	admin, _ := m.admin.node.Node.State().Accounts().User("admin")
	m.commit(command.UserCreate{User: account.User{Name: name, Hash: admin.Hash}})
	m.commit(command.RoleAdd{Binding: account.RoleBinding{Role: name, User: name}})
	m.grant(name, shop, action).has(200, "")
	return m.as(m.admin, name)
}

func (m team) grant(role, resource, action string) response {
	return m.admin.native("PUT", "/permission?role="+role+"&resource="+resource+"&action="+action, "")
}

// changes takes the fields of each change apart from the group.
func (c client) changes(fields ...string) string {
	var all []string
	for _, f := range fields {
		all = append(all, fmt.Sprintf(`{"group":%q,%s}`, c.group, f))
	}
	return `{"changes":[` + strings.Join(all, ",") + `]}`
}

func setting(dataID, content string) string {
	return fmt.Sprintf(`"action":"publish","dataId":%q,"content":%q`, dataID, content)
}

func (c client) propose(fields ...string) response {
	return c.native("POST", "/configs/drafts?reason=larger+pool", c.changes(fields...))
}

func (c client) draft(fields ...string) (id string) {
	c.t.Helper()
	return c.propose(fields...).at("draft.id")
}

func (c client) review(id string) response { return c.native("GET", "/configs/draft?id="+id, "") }
func (c client) approve(id string) response {
	return c.native("POST", "/configs/draft/approve?id="+id, "")
}
func (c client) discard(id string) response { return c.native("DELETE", "/configs/draft?id="+id, "") }

func (c client) hasDrafts(ids ...string) {
	c.t.Helper()
	c.native("GET", "/configs/drafts", "").shows("items.*.id", strings.Join(ids, " "))
}

func (c client) nativeKey(dataID string) string { return "?group=" + c.group + "&dataId=" + dataID }

func TestDrafts(t *testing.T) {
	scenarios(t, smallTeam, map[string]func(team){
		"a second person publishes it":             approvedDraft,
		"who may do what":                          draftRights,
		"the author stays the author":              draftAuthors,
		"so does a person with several names":      draftingPeople,
		"a stale one is refused":                   staleDrafts,
		"every kind of change":                     draftedActions,
		"a deletion shows the grays that go too":   draftedDeletion,
		"the reviewer sees a forced syntax error":  draftedSyntax,
		"what cannot be drafted":                   badDrafts,
		"the limits of a draft and of its author":  draftLimits,
		"a purge and a namespace take theirs away": purgedDrafts,
		"a restore drops them":                     restoredDrafts,
	})
}

func approvedDraft(m team) {
	woken := m.reader.park(m.reader.line("a.yaml", "pool: 1"))
	m.dev.native("GET", "/config"+m.dev.nativeKey("a.yaml"), "").shows("writable", "false", "draftable", "true")
	m.dev.native("POST", "/configs/changes", m.dev.changes(setting("a.yaml", "pool: 2"))).has(403, "add --draft")
	made := m.dev.propose(setting("a.yaml", "pool: 2")).shows("changed", "true", "draft.own", "true", "steps.*.outcome", "updated")
	id := made.at("draft.id")
	m.dev.propose(setting("a.yaml", "pool: 2")).shows("changed", "false", "draft.id", id)
	m.reader.holds("a.yaml", "pool: 1")
	m.lead.hasDrafts(id)
	m.lead.review(id).shows("author.user", "dev", "reason", "larger pool", "stale", "false", "own", "<missing>", "approve.allowed", "true", "discard.allowed", "true",
		"texts.0.oldText", "pool: 1", "texts.0.newText", "pool: 2", "steps.0.listeners.reached", "1", "steps.0.warnings", "<missing>")

	revision := m.lead.approve(id+"&reason=fine").shows("changed", "true", "steps.0.outcome", "updated").at("revisions.0")
	woken().has(200, "a.yaml")
	m.reader.holds("a.yaml", "pool: 2")
	m.lead.hasDrafts()
	m.peer.approve(id).has(404, "was approved by lead")
	reason := "draft " + id + " by dev: larger pool; approved: fine"
	m.reader.native("GET", "/config/history"+m.reader.nativeKey("a.yaml"), "").shows("items.0.revision", revision, "items.0.author.user", "lead", "items.0.reason", reason)

	other := m.dev.draft(setting("a.yaml", "pool: 3"))
	m.lead.discard(other+"&reason=no").shows("changed", "true")
	audit := func(action string) response { return m.admin.native("GET", "/audit?action="+action, "") }
	audit("config.draft").shows("items.0.user", "dev", "items.0.new.draft", other, "items.0.target", "public/shop/a.yaml")
	audit("config.approve").shows("items.*.user", "lead", "items.0.reason", reason, "items.0.new.revision", revision)
	audit("config.discard").shows("items.*.user", "lead", "items.0.old.author", "dev", "items.0.reason", "draft "+other+" by dev: larger pool; discarded: no")
}

func draftRights(m team) {
	m.reader.propose(setting("a.yaml", "pool: 1")).has(403, "may not draft")
	m.reader.native("GET", "/config"+m.reader.nativeKey("a.yaml"), "").shows("draftable", "<missing>")
	m.dev.in("other").propose(setting("a.yaml", "x: 1")).has(403, "may not draft")
	id := m.lead.draft(setting("a.yaml", "pool: 2"))
	m.lead.review(id).shows("approve.cause", "own-draft", "discard.allowed", "true")
	m.lead.approve(id).has(403, "your own")
	for _, c := range []client{m.dev, m.reader} {
		c.review(id).shows("approve.cause", "permission", "discard.cause", "permission")
		c.approve(id).has(403, "rda or rw")
		c.discard(id).has(403, "rda or rw")
	}
	m.reader.holds("a.yaml", "pool: 1")

	// Every key counts.
	both := m.admin.native("POST", "/configs/drafts", `{"changes":[{"group":"shop",`+setting("b", "x")+`},{"group":"other",`+setting("b", "x")+`}]}`).at("draft.id")
	m.peer.hasDrafts(id)
	for _, r := range []response{m.peer.review(both), m.peer.approve(both), m.peer.discard(both)} {
		r.has(404, "no draft")
	}
	m.grant("peer", ":other:config/*", "r").has(200, "")
	m.peer.approve(both).has(403, "public/other/b")
	m.admin.approve(both).shows("steps.*.outcome", "created created") // a writer needs nobody else

	m.admin.native("POST", "/tokens", `{"name":"t","ttl":"1h","namespaces":["public"],"action":"r","configAction":"rda"}`).has(400, "configAction")
	m.grant("dev", "public:*:naming/*", "rd").has(200, "Only configurations have drafts")
}

func draftAuthors(m team) {
	id := m.lead.draft(setting("a.yaml", "pool: 2"))
	m.commit(command.UserDelete{Name: "lead"})
	m.peer.review(id).shows("approve.cause", "former-author", "discard.allowed", "true")
	m.peer.approve(id).has(403, "may no longer draft")
	m.hire("lead", "rda").approve(id).has(403, "your own")

	id = m.dev.draft(setting("a.yaml", "pool: 3"))
	m.admin.native("DELETE", "/permission?role=dev&resource="+shop+"&action=rd", "").shows("changed", "true")
	m.peer.approve(id).has(403, "may no longer draft")
	m.dev.discard(id).shows("changed", "true")

	secret := m.admin.native("POST", "/tokens", `{"name":"ci","ttl":"1h","namespaces":["public"],"action":"none","configAction":"rw"}`).at("secret")
	id = m.admin.anonymous().with("Authorization: Bearer " + secret).draft(setting("a.yaml", "pool: 4"))
	m.hire("token:ci", "rda").review(id).shows("own", "<missing>", "approve.allowed", "true")
	m.commit(command.TokenRevoke{Name: "ci"})
	m.peer.approve(id).has(403, "may no longer draft")
	m.reader.holds("a.yaml", "pool: 1")
}

// signIn gives a company account the role lead, as a login does. After its dot a stamp has the hash of a directory's entry.
func (m team) signIn(name, issuer, subject, stamp string) client {
	m.commit(command.PersonSet{Person: account.Person{User: name, Issuer: issuer, Subject: subject, Stamp: stamp, Roles: []string{"lead"}}})
	issuing := auth.New(auth.Options{Accounts: m.admin.node.Node.State().Accounts})
	return m.admin.anonymous().with("Authorization: Bearer " + issuing.Token(account.User{Name: name, Hash: stamp}))
}

func draftingPeople(m team) {
	id := m.signIn("LDAP_mary", account.IssuerLDAP, "mary", "1.aaaa").draft(setting("a.yaml", "pool: 2"))
	m.signIn("LDAP_mjones", account.IssuerLDAP, "mjones", "2.aaaa").approve(id).has(403, "your own")
	m.signIn("LDAP_ｍary", account.IssuerLDAP, "ｍary", "3").approve(id).has(403, "your own")
	m.signIn("LDAP_bob", account.IssuerLDAP, "bob", "4.bbbb").review(id).shows("approve.allowed", "true")

	const provider = "https://id.example.com"
	id = m.signIn("OIDC_ann", provider, "subject 1", "5").draft(setting("a.yaml", "pool: 2"))
	m.commit(command.UserDelete{Name: "OIDC_ann"})
	namesake := m.signIn("OIDC_ann", provider, "subject 2", "6")
	namesake.approve(id).has(403, "may no longer draft")
	m.signIn("OIDC_ann.new", provider, "subject 1", "7").approve(id).has(403, "your own")
	namesake.approve(id).has(200, "")
}

func staleDrafts(m team) {
	m.admin.put("gone", "x")
	ids := map[string]string{
		"has changed since the draft was made: admin published revision": m.dev.draft(setting("ready", "x"), setting("a.yaml", "pool: 2")),
		"public/shop/new has changed":                                    m.dev.draft(setting("ready", "x"), setting("new", "x")),
		"public/shop/a.yaml has changed":                                 m.dev.draft(setting("ready", "x"), setting("a.yaml", "pool: 2")+`,"gray":{"name":"beta","rule":"10.0.0.1"}`),
		"has been deleted since":                                         m.dev.draft(setting("ready", "x"), setting("gone", "y")),
	}
	m.admin.put("a.yaml", "password: new")
	m.admin.put("new", "theirs")
	m.admin.delete(v1+m.admin.key("gone")).is(200, "true")
	for cause, id := range ids {
		m.lead.review(id).has(200, cause).shows("stale", "true", "changes.0.stale", "<missing>", "steps.*.outcome", "created refused", "approve.cause", "stale", "texts.0.newText", "x")
		m.lead.approve(id).has(412, cause)
		m.admin.approve(id).has(412, "is stale")
		m.dev.discard(id).has(200, "")
	}
	m.reader.holds("a.yaml", "password: new")
	m.reader.lacks("ready")
}

func draftedActions(m team) {
	for _, step := range [][3]string{
		{setting("a.yaml", "pool: 2") + `,"gray":{"name":"beta","rule":"10.0.0.1"}`, "publish", "pool: 1"},
		{`"action":"promote","dataId":"a.yaml","gray":{"name":"beta"}`, "promote", "pool: 2"},
		{`"action":"rollback","dataId":"a.yaml"`, "rollback", "pool: 1"},
	} {
		before := m.reader.read("a.yaml").Body
		id := m.dev.draft(step[0])
		m.lead.review(id).shows("changes.*.action", step[1], "steps.*.action", step[1], "texts.0.oldText", before)
		m.lead.approve(id).has(200, "")
		m.reader.holds("a.yaml", step[2])
	}
	m.reader.native("GET", "/config"+m.reader.nativeKey("a.yaml"), "").shows("grays", "<missing>", "version.kind", "rollback")

	id := m.dev.draft(`"action":"clone","dataId":"b.yaml","from":{"dataId":"a.yaml"}`, setting("a.yaml", "pool: 1"))
	m.admin.put("a.yaml", "pool: 9") // neither the source nor a change that changed nothing belongs to the draft
	m.lead.approve(id).shows("steps.*.action", "clone")
	m.reader.holds("b.yaml", "pool: 1")

	m.dev.propose(setting("a.yaml", "pool: 9")).shows("changed", "false", "draft", "<missing>", "steps.*.outcome", "unchanged")
	m.lead.review(m.dev.draft(setting("a.yaml", "pool: 9")+`,"description":"new"`)).shows("texts.0.newAttributes.description", "new")
}

func draftedDeletion(m team) {
	id := m.dev.draft(`"action":"delete","dataId":"a.yaml"`)
	m.lead.review(id).shows("texts.0.removes", "<missing>")
	m.admin.with("betaIps: 10.0.0.1").put("a.yaml", "pool: 2")
	m.lead.approve(id).has(412, "the gray content beta of public/shop/a.yaml has changed")
	m.reader.holds("a.yaml", "pool: 1")
	id = m.dev.draft(`"action":"delete","dataId":"a.yaml"`)
	m.lead.review(id).shows("texts.0.removes.*.gray.name", "beta", "texts.0.newText", "<missing>")
	m.lead.approve(id).shows("steps.*.outcome", "deleted")
	m.reader.lacks("a.yaml")

	var deletions []string
	for _, name := range []string{"x", "y", "z"} {
		m.admin.put(name, strings.Repeat(name, config.MaxContent))
		deletions = append(deletions, `"action":"delete","dataId":"`+name+`"`)
	}
	m.lead.review(m.dev.draft(deletions...)).shows("texts.*.oldTextOmitted", "<missing> <missing> true")
}

func draftedSyntax(m team) {
	m.dev.propose(setting("a.yaml", "a: [")).has(400, `"syntax"`)
	id := m.dev.draft(setting("a.yaml", "a: [") + `,"type":"yaml","force":true`)
	m.lead.review(id).shows("steps.0.warnings.*.code", "syntax", "steps.0.outcome", "updated", "approve.allowed", "true")
	m.lead.approve(id).has(200, "")
	m.reader.holds("a.yaml", "a: [")
}

func badDrafts(m team) {
	m.admin.propose(setting("b", "x"), setting("b", "y")).has(400, "named twice")
	m.admin.propose(setting("b", "x"), setting("b", "y")+`,"namespace":"prod"`).has(400, "one namespace")
	m.admin.propose(`"action":"purge","dataId":"a.yaml"`).has(400, "cannot be drafted")
	m.dev.propose(setting("b", "x"), setting("c", " ")).has(400, "shop/c")
	m.dev.propose(setting("a b", "x")).has(400, "dataId")
	m.dev.propose(setting("a.yaml", "x: 1")+`,"ifRevision":1`).has(412, "revision")
	m.dev.discard("0").has(404, "no draft")
	m.admin.hasDrafts()
}

func draftLimits(m team) {
	large := strings.Repeat("x", 1000<<10) // so also more than the 4 KiB that anybody may send
	m.reader.propose(setting("b", large)).has(403, "may not change any")
	m.dev.native("POST", "/configs/changes", m.dev.changes(setting("b", large))).has(403, "add --draft")
	m.dev.propose(setting("b", strings.Repeat("x", 1<<20))).has(400, "1 MiB")
	var ids []string
	for i := range 20 {
		if i == 4 {
			m.dev.propose(setting("b", large)).has(409, "4 MiB")
			large = "small"
		}
		ids = append(ids, m.dev.draft(setting(fmt.Sprint("b", i), large)))
	}
	m.dev.propose(setting("b", "x")).has(409, "the author has 20 drafts")
	m.admin.hasDrafts(ids...)
	m.lead.propose(setting("b", "x")).has(200, "")
	m.lead.approve(ids[0]).has(200, "")
	m.dev.propose(setting("b", "x")).has(200, "")
}

func purgedDrafts(m team) {
	kept := m.dev.draft(setting("other", "x"))
	for _, name := range []string{"a.yaml", "absent"} {
		m.dev.draft(setting("other", "y"), setting(name, "password: leaked"))
		purge := m.admin.changes(`"action":"purge","dataId":"` + name + `"`)
		m.admin.native("POST", "/configs/plan", purge).has(200, "also drops every draft")
		m.admin.native("POST", "/configs/changes", purge).shows("changed", "true")
		m.admin.hasDrafts(kept)
	}
	id := m.admin.draft(setting("a", "x") + `,"namespace":"prod"`)
	m.admin.native("GET", "/configs/drafts?namespace=prod", "").shows("items.*.id", id)
	m.admin.native("DELETE", "/namespace?namespace=prod&allow=dependents", "").has(200, "")
	m.admin.hasDrafts(kept)
}

func restoredDrafts(m team) {
	first := m.dev.draft(setting("a.yaml", "pool: 2"))
	backup := m.admin.native("GET", "/backup", "").has(200, "rollcall-backup").Body
	last := m.dev.draft(setting("a.yaml", "pool: 3"))
	answer, _ := m.admin.node.Call("POST", "/api/v1/backup/restore", backup, m.admin.with("Content-Type: application/octet-stream").headers...)
	response{answer, m.admin.t, "restore"}.shows("keptAccounts", "true")
	m.admin.hasDrafts(first, last)
	next := m.dev.draft(setting("a.yaml", "pool: 4"))
	if number(next) <= number(last) {
		m.admin.t.Errorf("draft %s follows draft %s", next, last)
	}
	m.lead.approve(first).has(200, "")
	m.reader.holds("a.yaml", "pool: 2")
}

func number(id string) uint64 {
	n, _ := strconv.ParseUint(id, 10, 64)
	return n
}
