package mistakes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// refused makes one mistake of what a client is refused in a namespace, for each action and cause.
func (s *Search) refused(all []Refusal) []apiv1.Mistake {
	groups := map[Refusal][]Refusal{}
	for _, r := range withLogins(all) {
		if s.shows(r) {
			id := Refusal{Client: r.Client, Subject: Subject{Action: r.Action, Namespace: r.Namespace}, Cause: r.Cause, User: r.User, Rehearsed: r.Rehearsed}
			groups[id] = append(groups[id], r)
		}
	}
	found := make([]apiv1.Mistake, 0, len(groups))
	for _, group := range groups {
		if needed := s.withoutSpares(group); len(needed) > 0 {
			found = append(found, s.describeRefusals(needed))
		}
	}
	return found
}

func (r Refusal) kind() string {
	if r.Rehearsed {
		return apiv1.MistakeUnprepared
	}
	return apiv1.MistakeRefused
}

// shows leaves logins to administrators, since they belong to no namespace.
func (s *Search) shows(r Refusal) bool {
	if !s.wants(r.kind()) || !r.isAt(s.Address) || !s.selects(r.Subject) {
		return false
	}
	if r.Action == apiv1.ActionLogin {
		return s.Admin
	}
	return s.MayRead(r.Subject)
}

// withLogins puts a refused login in the place of its consequences: the SDK goes on without a token that is of any use.
func withLogins(all []Refusal) (joined []Refusal) {
	logins := map[string]Refusal{}
	for _, r := range all {
		if r.Action == apiv1.ActionLogin && r.Last.After(logins[r.Host].Last) {
			logins[r.Host] = r
		}
	}
	explained := map[string]bool{}
	for _, r := range all {
		if r.Action == apiv1.ActionLogin {
			continue
		}
		login := cmp.Or(logins[r.Host], logins[r.Reported]) // behind a proxy only HTTP has the client's own address
		if login.Action != "" && r.Cause != apiv1.CauseForbidden && r.Last.Sub(login.Last) < renewal {
			r.Cause = apiv1.CauseLoginRefused
			r.User = login.User
			explained[login.Host] = true
		}
		joined = append(joined, r)
	}
	for host, login := range logins {
		if !explained[host] {
			login.Cause = apiv1.CauseLoginRefused
			joined = append(joined, login)
		}
	}
	return joined
}

func (s *Search) describeRefusals(group []Refusal) apiv1.Mistake {
	last := slices.MaxFunc(group, func(a, b Refusal) int { return a.Last.Compare(b.Last) }).Last
	slices.SortFunc(group, func(a, b Refusal) int { return strings.Compare(a.label(), b.label()) })
	group = slices.CompactFunc(group, func(a, b Refusal) bool { return a.Subject == b.Subject })
	r := group[0]
	m := r.describe(r.kind(), r.Subject)
	m.Cause = r.Cause
	m.Last = last.UTC()
	m.More = len(group) - 1
	if s.Admin || r.Cause == apiv1.CauseForbidden { // others must not learn which names of accounts exist
		m.User = r.User
	}
	what := actionTexts[r.Action]
	if r.Action != apiv1.ActionLogin {
		what += " " + r.label()
	}
	if m.More > 0 {
		what += fmt.Sprintf(" and %d more", m.More)
	}
	verb := "may not"
	if r.Rehearsed {
		verb = "would not be allowed to"
	}
	m.Summary = fmt.Sprintf("%s %s: %s", verb, what, causeText(r, m.User))
	m.Dubbo = slices.ContainsFunc(group, Refusal.isDubbos)
	m.Advice = refusalAdvice(r, m.Dubbo)
	// Dubbo's and Spring Cloud's clients in one process look alike, and either may be the one that is refused.
	hasOthers := slices.ContainsFunc(group, func(r Refusal) bool { return !r.isDubbos() })
	if ofSpring := refusalAdvice(r, false); hasOthers && !m.OtherSDK && ofSpring != m.Advice {
		m.Advice += "; if it uses Spring Cloud too, " + ofSpring
	}
	return m
}

var actionTexts = map[string]string{
	apiv1.ActionRegister:    "register",
	apiv1.ActionDiscover:    "look up",
	apiv1.ActionReadConfig:  "read the configuration",
	apiv1.ActionWriteConfig: "change the configuration",
	apiv1.ActionLogin:       "log in",
}

func causeText(r Refusal, user string) string {
	switch r.Cause {
	case apiv1.CauseNoCredentials:
		return "it sends no credentials"
	case apiv1.CauseForbidden:
		kind := "naming"
		if r.IsConfig() {
			kind = "config"
		}
		right := "r"
		if r.Writes() {
			right = "w"
		}
		return fmt.Sprintf("the account %s lacks the permission %s for %s:%s:%s/%s", user, right, r.Namespace, r.Group, kind, r.Name)
	case apiv1.CauseLoginRefused:
		if user != "" {
			return "its login as " + user + " was refused"
		}
		return "its login was refused"
	case apiv1.CauseExpired:
		return "its token has expired, and it does not renew it"
	case apiv1.CauseClock:
		return "its signature has expired"
	}
	return "its credentials are not accepted"
}

func refusalAdvice(r Refusal, ofDubbo bool) string {
	settings := "spring.cloud.nacos.username and spring.cloud.nacos.password"
	if ofDubbo {
		settings = "username= and password= in " + r.dubboAddress()
	} else if r.hasOtherSDK() {
		settings = "the user name and password in its SDK's options"
	}
	switch {
	case r.Cause == apiv1.CauseNoCredentials:
		return "set " + settings
	case r.Cause == apiv1.CauseLoginRefused:
		return "correct " + settings + ", or create the account"
	case r.Cause == apiv1.CauseClock:
		return "synchronize the client's clock"
	case r.Cause != apiv1.CauseForbidden:
		return "restart the application so that it logs in again, with the new password if that was changed, or give it a valid token or access key"
	case ofDubbo:
		return "add the permission with rollcall accounts grant, or correct namespace= or group= in " + r.dubboAddress()
	case r.hasOtherSDK():
		return "add the permission with rollcall accounts grant, or correct the namespace or group that it asks for"
	case r.IsConfig():
		return "add the permission with rollcall accounts grant, or correct spring.cloud.nacos.config.namespace or " + configSettings["group"]
	}
	return "add the permission with rollcall accounts grant, or correct spring.cloud.nacos.discovery.namespace or spring.cloud.nacos.discovery.group"
}
