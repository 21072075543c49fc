package mistakes

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Configs is the configurations as the caller may read them.
type Configs interface {
	Stored(namespace string) iter.Seq[*config.Config]
	InGroup(namespace, group string) iter.Seq[*config.Config]
	Inhabited(namespace string) bool
}

// watches is nil if none can be a mistake that the search wants.
func (s *Search) watches() *Watches {
	switch {
	case s.Configs == nil:
		return nil
	case s.wants(apiv1.MistakeMissing):
		return &Watches{Stem: config.Stem(s.DataID), Address: s.Address}
	case !s.wants(apiv1.MistakeNamespace):
		return nil
	}
	w := &Watches{Stem: config.Stem(s.DataID), Address: s.Address}
	for _, n := range s.Namespaces {
		for _, spelling := range []string{n.Name, strings.ToLower(n.Name), strings.ToUpper(n.Name)} {
			if len(NamespacesNamed(s.Namespaces, spelling)) > 0 {
				w.Namespaces = append(w.Namespaces, spelling)
			}
		}
	}
	if w.Namespaces == nil {
		return nil
	}
	return w
}

// NamespacesNamed returns the ids of the namespaces whose display name, in any case, was given in place of an id.
// There are none if the text is the id of the default namespace or of one that somebody has created.
func NamespacesNamed(created []registry.Namespace, text string) (ids []string) {
	for _, n := range created {
		if n.ID == text || text == registry.DefaultNamespace {
			return nil
		}
		if strings.EqualFold(n.Name, text) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// DisplayNameText says that a display name was given in place of a namespace's id.
func DisplayNameText(given, id string) string {
	return fmt.Sprintf("%q is the name of the namespace with the id %s. Commands and clients take the id.", given, id)
}

// family is the readable configurations with the stem of a key.
func (s *Search) family(k config.Key) []config.Key {
	if s.families == nil {
		s.families = map[string][]config.Key{}
		for c := range s.Configs.Stored("") {
			if c.Live() {
				s.families[config.Stem(c.Key.DataID)] = append(s.families[config.Stem(c.Key.DataID)], c.Key)
			}
		}
	}
	return s.families[config.Stem(k.DataID)]
}

func (s *Search) exists(k config.Key) bool { return slices.Contains(s.family(k), k) }

func differences(asked, other config.Key) (differs []string) {
	if asked.Namespace != other.Namespace {
		differs = append(differs, "namespace")
	}
	if asked.Group != other.Group {
		differs = append(differs, "group")
	}
	switch {
	case asked.DataID == other.DataID:
	case strings.EqualFold(asked.DataID, other.DataID):
		differs = append(differs, "name")
	default:
		differs = append(differs, "extension")
	}
	return differs
}

// miss is a watch with what its client probably means. Either near or meant may be zero.
type miss struct {
	Absent
	near  config.Key
	meant registry.Namespace
	// named has the ids of the namespaces whose name the client gives, of which meant is the likeliest.
	named []string
}

// distance is least within the namespace that the client means.
func (m miss) distance() int {
	const far = 10
	if m.near.Namespace == "" {
		return 2 * far
	}
	inAsked := len(m.named) == 0 && m.near.Namespace == m.Key.Namespace
	if inAsked || slices.Contains(m.named, m.near.Namespace) {
		return len(differences(m.Key, m.near))
	}
	return far + len(differences(m.Key, m.near))
}

// nearest also keeps to the configuration that the search is about, unless the client asks for that itself.
func (s *Search) nearest(a Absent) miss {
	best := miss{Absent: a, named: NamespacesNamed(s.Namespaces, a.Key.Namespace)}
	for _, other := range s.family(a.Key) {
		elsewhere := other.Namespace != a.Key.Namespace || other.Group != a.Key.Group
		if a.Spare && elsewhere || s.DataID != "" && !s.selects(Config(a.Key, false)) && !s.selects(Config(other, false)) {
			continue
		}
		if candidate := (miss{Absent: a, near: other, named: best.named}); candidate.distance() < best.distance() {
			best = candidate
		}
	}
	best.named = slices.DeleteFunc(best.named, func(id string) bool {
		visible := s.Admin || s.Configs.Inhabited(id)
		readable := visible && s.MayRead(best.in(id))
		return id != best.near.Namespace && !readable
	})
	best.meant = s.meant(best)
	if best.meant.ID == "" {
		best.named = nil
	}
	return best
}

// meant is zero if somebody has made the name work by publishing under it, unless a named namespace has what the client lacks.
func (s *Search) meant(m miss) (meant registry.Namespace) {
	for _, n := range s.Namespaces {
		switch {
		case !slices.Contains(m.named, n.ID):
		case n.ID == m.near.Namespace:
			return n
		case !s.Configs.Inhabited(m.Key.Namespace) && s.Configs.Inhabited(n.ID):
			meant = n
		}
	}
	return meant
}

// in is the configuration that the client asks for, in another namespace.
func (m miss) in(namespace string) Subject {
	return Config(config.Key{Namespace: namespace, Group: m.Key.Group, DataID: m.Key.DataID}, false)
}

// kind makes no problem of a read, whose record outlasts the application.
func (m miss) kind() string {
	if m.meant.ID != "" && m.readAt.IsZero() {
		return apiv1.MistakeNamespace
	}
	return apiv1.MistakeMissing
}

func (s *Search) showsMiss(m miss) bool {
	asked := Config(m.Key, false)
	hasNear := m.near != config.Key{}
	selectsNear := hasNear && s.selects(Config(m.near, false))
	selectsNamed := slices.ContainsFunc(m.named, func(id string) bool { return s.selects(m.in(id)) })
	selected := s.selects(asked) || selectsNear || selectsNamed
	return selected && (hasNear || m.meant.ID != "") && s.wants(m.kind()) && s.MayRead(asked) && !s.exists(m.Key)
}

// missing makes one mistake for each client and what it means, from its key that comes closest.
func (s *Search) missing(all []Absent) (found []apiv1.Mistake) {
	type intent struct {
		Client
		near      config.Key
		namespace string
	}
	closest := map[intent]miss{}
	for _, a := range all {
		m := s.nearest(a)
		if !s.showsMiss(m) {
			continue
		}
		id := intent{Client: a.Client, near: m.near}
		if m.meant.ID != "" {
			id = intent{Client: a.Client, namespace: a.Key.Namespace}
		}
		other, known := closest[id]
		if !known || cmp.Or(m.distance()-other.distance(), other.Key.Compare(m.Key)) < 0 { // cart.yml sorts after cart
			closest[id] = m
		}
	}
	for _, m := range closest {
		found = append(found, m.mistake())
	}
	return found
}

var configSettings = map[string]string{
	"namespace": "spring.cloud.nacos.config.namespace",
	"group": "the group (group= in spring.config.import wins over spring.cloud.nacos.config.group; " +
		"a key that is not imported has its own group in shared-configs or extension-configs)",
	"name":      "the name in spring.config.import or spring.cloud.nacos.config.name",
	"extension": "the extension in spring.config.import or spring.cloud.nacos.config.file-extension",
}

func (m miss) mistake() apiv1.Mistake {
	asked := Config(m.Key, false)
	out := m.describe(m.kind(), asked)
	out.Last = m.readAt
	verb := "listens to"
	if !m.readAt.IsZero() {
		verb = "has read"
	}
	out.Summary = fmt.Sprintf("%s %s in namespace %s, which does not exist", verb, asked.label(), asked.Namespace)
	differs := differences(m.Key, m.near)
	if m.near != (config.Key{}) {
		out.NearMiss = &apiv1.ConfigNearMiss{ConfigKey: apiv1.ConfigKey(m.near), Differs: strings.Join(differs, ", ")}
	}
	if m.meant.ID != "" {
		ids := strings.Join(m.named, " or ")
		out.MeantNamespace = m.meant.ID
		out.Summary += fmt.Sprintf(". %q is the name of the namespace with the id %s. Commands and clients take the id", m.meant.Name, ids)
		out.Advice = "set spring.cloud.nacos.config.namespace and spring.cloud.nacos.discovery.namespace to " + ids
		if out.Dubbo {
			out.Advice = "set namespace=" + ids + " in " + dubboConfigs
		} else if out.OtherSDK {
			out.Advice = "set the namespace in its SDK's options to " + ids
		}
		return out
	}
	out.Summary += ", but " + Config(m.near, false).label() + " does"
	if m.near.Namespace != m.Key.Namespace {
		out.Summary += " in namespace " + m.near.Namespace
	}
	for i, what := range differs {
		differs[i] = configSettings[what]
		if out.OtherSDK {
			differs[i] = "the " + what + " that it asks for"
		}
	}
	out.Advice = "correct " + strings.Join(differs, " and ")
	if out.Dubbo {
		out.Advice = "publish it under the key that Dubbo asks for, or correct namespace= or group= in " + dubboConfigs
	}
	return out
}

// withoutSpares drops the refusals of keys that do not exist, if the client is not refused a configuration of the same
// application. Spring Cloud asks for such keys, and a narrow permission does not cover them.
func (s *Search) withoutSpares(group []Refusal) []Refusal {
	if s.Configs == nil || group[0].Action != apiv1.ActionReadConfig || group[0].Cause != apiv1.CauseForbidden {
		return group
	}
	lacked := slices.DeleteFunc(slices.Clone(group), func(r Refusal) bool { return !s.exists(r.key()) })
	if len(lacked) > 0 {
		return lacked
	}
	return slices.DeleteFunc(group, func(r Refusal) bool { return s.permitted(r).resembles(r.key()) })
}

// permitted are the configurations that a refused account may read in the same group.
func (s *Search) permitted(r Refusal) stems {
	id := Refusal{Subject: Subject{Namespace: r.Namespace, Group: r.Group}, User: r.User}
	if known, found := s.permits[id]; found {
		return known
	}
	var keys []config.Key
	for c := range s.Configs.InGroup(r.Namespace, r.Group) {
		if s.UserMayRead(r.User, Config(c.Key, false)) {
			keys = append(keys, c.Key)
		}
	}
	if s.permits == nil {
		s.permits = map[Refusal]stems{}
	}
	s.permits[id] = newStems(keys)
	return s.permits[id]
}
