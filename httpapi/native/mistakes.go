package native

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

type mistakeQuery struct {
	Scope
	DataID  string   `query:"dataId" maxLength:"512" doc:"Only about this configuration, and the listeners that probably mean it."`
	Address string   `query:"address" maxLength:"256" doc:"Only the clients at this IP, as they give it or as they connect."`
	Kinds   []string `query:"kind" enum:"refused,unprepared,missing_config,namespace_name,unconnected,unwatched,plain_text" maxItems:"8" doc:"By default refused and namespace_name, and with dataId or address also missing_config and unwatched."`
}

func (a *API) listMistakes(c *rest.Call, q *mistakeQuery) (apiv1.Mistakes, error) {
	kinds := q.Kinds
	if len(kinds) == 0 {
		kinds = []string{apiv1.MistakeRefused, apiv1.MistakeNamespace}
		if q.DataID != "" || q.Address != "" {
			kinds = append(kinds, apiv1.MistakeMissing, apiv1.MistakeUnwatched)
		}
	}
	search := a.mistakeSearch(c, q.Scope, kinds...)
	search.DataID = q.DataID
	search.Address = q.Address
	return search.Find(a.Mistakes(c, search.Question())), nil
}

func (a *API) mistakeSearch(c *rest.Call, scope Scope, kinds ...string) *mistakes.Search {
	if strings.Contains(scope.Service, "@@") {
		key := registry.NewServiceKey(scope.Namespace, scope.Group, scope.Service)
		scope.Group = key.Group()
		scope.Service = key.FullName()
	}
	search := &mistakes.Search{Kinds: kinds, Namespace: scope.Namespace, Group: scope.Group, Service: scope.Service,
		Admin: c.Admin(), MayRead: func(s mistakes.Subject) bool { return c.May(auth.Read, resourceOf(s)) }, Namespaces: a.State.Namespaces()}
	search.UserMayRead = func(user string, s mistakes.Subject) bool {
		return auth.Allowed(a.State.Accounts(), user, resourceOf(s), auth.Read)
	}
	if state, err := a.Configs(c.Request).Local(c); err == nil {
		search.Configs = state
	}
	return search
}

func resourceOf(s mistakes.Subject) auth.Resource {
	if s.IsConfig() {
		return auth.Config(s.Namespace, s.Group, s.Name)
	}
	return auth.Resource{Namespace: s.Namespace, Group: s.Group, Service: s.Name, Kind: auth.KindNaming}
}

// missingConfigs are those of some keys that do not exist. It is nil if this node cannot tell.
func (a *API) missingConfigs(c *rest.Call, keys []apiv1.ConfigKey) (missing []apiv1.ConfigKey) {
	if len(keys) == 0 {
		return nil
	}
	access := a.Configs(c.Request)
	state, err := access.Local(c)
	if err != nil {
		return nil
	}
	for _, k := range keys {
		if entry, err := access.Open(config.Key(k)); err == nil && !state.Get(entry).Live() {
			missing = append(missing, k)
		}
	}
	return missing
}

// mistakesBeside are those that go with a page of problems, or nil.
func (a *API) mistakesBeside(c *rest.Call, q *problemQuery, doubts apiv1.Doubts) *apiv1.Mistakes {
	kinds := slices.DeleteFunc([]string{apiv1.MistakeRefused, apiv1.MistakeNamespace}, func(kind string) bool { return !fits(q.Kind, kind) })
	if len(kinds) == 0 {
		return nil
	}
	search := a.mistakeSearch(c, q.Scope, kinds...)
	report := a.Mistakes(c, search.Question())
	if len(report.Unheard) <= len(doubts.Unheard) { // the page names them already
		report.Unheard = nil
	}
	found := search.Find(report)
	if len(found.Items)+len(found.Notes) == 0 {
		return nil
	}
	return &found
}

// maxEvidence bounds the facts of one kind in an explanation.
const maxEvidence = 10

// addEvidence adds what the members have seen of a service's clients.
func (a *API) addEvidence(c *rest.Call, out *apiv1.Explanation, q explain.Question, in *registry.Instance) {
	key := q.Service
	if !c.MayRead(key) || out.Verdict == string(explain.Forbidden) {
		return
	}
	search := a.mistakeSearch(c, Scope{key.Namespace, key.Group(), key.FullName()}, apiv1.MistakeRefused)
	question := mistakes.Question{Claims: &mistakes.Claims{Service: key, IP: q.IP}}
	service := a.State.Service(key)
	if service == nil || service.Len() == 0 {
		question.Reads = mistakes.ReadsOf(key.FullName())
	}
	report := a.Mistakes(c, question)
	if service != nil && (in != nil || q.IP == "") {
		addClaims(out, service, in, report)
	}
	refused := search.Find(report).Items
	out.Refused = refused[:min(len(refused), maxEvidence)]
	for _, m := range out.Refused {
		out.Facts = append(out.Facts, apiv1.Fact{Check: "refused", Detail: m.Sentence() + "; " + m.Advice})
	}
	if len(refused) > 0 { // that is the better explanation
		return
	}
	unregistered := search.Unregistered(report.Readers)
	for _, detail := range unregistered[:min(len(unregistered), maxEvidence)] {
		out.Facts = append(out.Facts, apiv1.Fact{Check: "registration", Detail: detail})
	}
}
