package mistakes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxListed bounds the mistakes of one response.
const maxListed = 100

// Search selects mistakes for one caller. Empty texts select all.
type Search struct {
	// Kinds must name at least one.
	Kinds []string
	// Service also selects the configurations that are named after it.
	Namespace, Group, Service, DataID, Address string

	MayRead func(Subject) bool
	Admin   bool
	// UserMayRead tells the permissions of another account.
	UserMayRead func(user string, s Subject) bool
	// Configs is nil if this node cannot read them. Namespaces are those that somebody has created.
	Configs    Configs
	Namespaces []registry.Namespace

	families map[string][]config.Key // by stem
	permits  map[Refusal]stems       // by user and group
}

// Question is what the members must be asked.
func (s *Search) Question() Question {
	q := Question{Rehearsal: s.wants(apiv1.MistakeUnprepared), Watches: s.watches(), Logins: s.wants(apiv1.MistakeUnconnected) && s.Admin}
	q.PlainServed = s.seesPlainText() && s.wants(apiv1.MistakePlainText)
	q.PlainRefused = s.seesPlainText() && s.wants(apiv1.MistakeRefused)
	if s.Configs != nil && (s.wants(apiv1.MistakeMissing) || s.wants(apiv1.MistakeUnwatched)) {
		q.Reads = &Watches{Stem: config.Stem(s.DataID), Address: s.Address}
	}
	return q
}

func (s *Search) wants(kind string) bool { return slices.Contains(s.Kinds, kind) }

func fits(wanted, value string) bool { return wanted == "" || wanted == value }

func (s *Search) selects(subject Subject) bool {
	switch {
	case !fits(s.Namespace, subject.Namespace):
		return false
	case s.Service != "" && subject.IsConfig():
		return extends(config.Stem(subject.Name), strings.ToLower(s.Service))
	case s.DataID != "" && !subject.IsConfig():
		return false
	}
	return fits(s.Group, subject.Group) && fits(cmp.Or(s.Service, s.DataID), subject.Name)
}

// extends reports whether a stem is a name, perhaps with one of Spring's profiles.
func extends(stem, name string) bool { return stem == name || strings.HasPrefix(stem, name+"-") }

// Find judges the reports of all members.
func (s *Search) Find(r Report) (out apiv1.Mistakes) {
	absent := r.Absent
	if s.wants(apiv1.MistakeMissing) {
		absent = slices.Concat(absent, absentReads(r.Readers))
	}
	all := slices.Concat(s.refused(r.Refusals), s.missing(absent), s.unwatched(r.Readers), s.unconnected(r), s.plainText(r))
	sortFairly(all)
	out.Items = append([]apiv1.Mistake{}, all[:min(len(all), maxListed)]...)
	if s.Address != "" && s.Question().Reads != nil {
		out.Reads = s.reads(r.Readers)
	}
	if len(all) > maxListed || r.Cut && len(all) > 0 || r.PlainCut {
		out.Notes = append(out.Notes, "more clients or names are affected than are listed")
	}
	if len(r.Unheard) > 0 {
		out.Notes = append(out.Notes, "the mistakes of clients at "+strings.Join(r.Unheard, ", ")+" are not known: no response")
	}
	return out
}

// sortFairly puts problems first, and then the hosts with the fewest mistakes, so that a noisy one hides no other.
func sortFairly(all []apiv1.Mistake) {
	ofHost := map[string]int{}
	host := func(m apiv1.Mistake) string { return cmp.Or(m.Via, m.Address) }
	for _, m := range all {
		ofHost[host(m)]++
	}
	slices.SortFunc(all, func(a, b apiv1.Mistake) int {
		if a.IsProblem() && !b.IsProblem() {
			return -1
		}
		if b.IsProblem() && !a.IsProblem() {
			return 1
		}
		return cmp.Or(ofHost[host(a)]-ofHost[host(b)], strings.Compare(a.Client(), b.Client()), strings.Compare(a.Namespace, b.Namespace),
			strings.Compare(a.Summary, b.Summary))
	})
}
