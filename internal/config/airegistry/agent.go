package airegistry

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
)

// The registration types: a card is served with the live endpoints, or with its own url.
const byService, byURL = "SERVICE", "URL"

var (
	cardPart = part{group: "agent-version"}

	agents = &kind{
		noun: "agent", index: part{group: "agent"}, parts: []part{cardPart},
		indexTag: "nacos.internal.config=agent", partTag: "nacos.internal.config=agent-version", latestFlag: "latest",
		summary:  []string{"protocolVersion", "description", "version", "iconUrl", "capabilities", "skills", "registrationType"},
		fits:     func(id, name string) bool { return id == agentID(name) },
		codeName: CodeNoAgent, codeVersion: CodeNoAgentVersion,
	}
)

// agentID is a name as it stands in keys and services.
func agentID(name string) string {
	var id strings.Builder
	for _, c := range []byte(name) {
		if letter := c|0x20 >= 'a' && c|0x20 <= 'z'; letter || c == '-' || c == '.' || c == ':' {
			id.WriteByte(c)
		} else {
			fmt.Fprintf(&id, "_%03d", c)
		}
	}
	if id.Len() == len(name) {
		return name
	}
	if id.Len() > longestID(name) {
		return hashedID(name)
	}
	return "____:" + id.String()
}

func hashedID(name string) string { return fmt.Sprintf("____:%x", sha256.Sum256([]byte(name))) }

// longestID is the length beyond which an encoded name is hashed. A name that Nacos accepts keeps the key that it has
// there, as long as any version fits behind it.
func longestID(name string) int {
	const longestInNacos = 64
	if len(name) <= longestInNacos && utf8.RuneCountInString(name) == len(name) {
		return config.MaxDataID - len("____:-1")
	}
	return maxName
}

// escapeVersion spells the bytes that a key cannot have, except those in kept, as a mark and two hexadecimal digits.
func escapeVersion(version, mark, kept string) string {
	var text strings.Builder
	for _, c := range []byte(version) {
		if c|0x20 >= 'a' && c|0x20 <= 'z' || strings.IndexByte("0123456789._-:"+kept, c) >= 0 {
			text.WriteByte(c)
		} else {
			fmt.Fprintf(&text, "%s%02X", mark, c)
		}
	}
	return text.String()
}

func checkAgentName(name string) error {
	if utf8.RuneCountInString(name) > maxName || strings.ContainsFunc(name, unicode.IsControl) {
		return invalid("the name %.128q must have at most %d characters, and no control characters", name, maxName)
	}
	return nil
}

// checkAgentVersion refuses a colon, since NAME::VERSION must belong to one name only.
func checkAgentVersion(version string) error {
	if version == "" || len(version) > maxVersion || strings.Contains(version, ":") || strings.ContainsFunc(version, unicode.IsControl) {
		return invalid("the version %.80q must have 1 to %d bytes, and no colon or control character", version, maxVersion)
	}
	return nil
}

func checkRegistrationType(name string) error {
	if name != "" && name != byService && name != byURL {
		return invalid("registrationType must be %s or %s", byURL, byService)
	}
	return nil
}

// agent finds an agent, and checks the permission for its name.
func (s snapshot) agent(name string, write bool) (*index, error) {
	if name == "" {
		return nil, missing("agentName")
	}
	if err := s.permit(name, write); err != nil {
		return nil, err
	}
	if len(name) <= utf8.UTFMax*maxName {
		x, err := s.index(agents, agentID(name))
		if x != nil || err != nil {
			return x, err
		}
	}
	return nil, s.unknown(agents, name)
}

// Agent is the card of a version, or for "" of the latest. registrationType overrides that of the card unless it
// is empty. An unknown one counts as URL, since Python sends the version in its place.
func (a Access) Agent(ctx context.Context, name, version, registrationType string) (Object, error) {
	return read(ctx, a, func(s snapshot) (Object, error) {
		released, o, err := s.card(name, version)
		if err != nil {
			return nil, err
		}
		card := o.cardFor(a.who.ID, released, cmp.Or(registrationType, released.text("registrationType")))
		if card == nil {
			return nil, notFound(CodeNoAgentVersion, "version %q of agent %q has no live endpoint, and the address in its card is drained", released.text("version"), name)
		}
		return card, nil
	})
}

// Inspection is a version of an agent as its maintainers see it.
type Inspection struct {
	// Card has its released addresses, drained or not.
	Card Object
	// Live and Own are JSON arrays of interfaces, or "": the endpoints, and those of the card that are in traffic.
	Live, Own string
}

// InspectAgent takes "" for the latest version.
func (a Access) InspectAgent(ctx context.Context, name, version string) (Inspection, error) {
	return read(ctx, a, func(s snapshot) (Inspection, error) {
		card, o, err := s.card(name, version)
		return Inspection{card, array(o.live), o.own.raw("supportedInterfaces")}, err
	})
}

func (s snapshot) card(name, version string) (released Object, o offer, _ error) {
	x, err := s.agent(name, false)
	if err != nil {
		return nil, o, err
	}
	version, err = x.resolve(version)
	if err != nil {
		return nil, o, err
	}
	key := s.key(cardPart, x.id, version)
	stored, err := cardForm.of(s, key)
	if err != nil {
		return nil, o, err
	}
	if stored.text("name") != name {
		return nil, o, damaged(key)
	}
	released = slices.Clone(stored)
	released.set("latestVersion", strconv.FormatBool(version == x.latest))
	o, err = s.offerOf(released, s.agentService(name, version))
	return released, o, err
}

// AgentVersions is the JSON of an agent's versions, the oldest first.
func (a Access) AgentVersions(ctx context.Context, name string) (string, error) {
	return read(ctx, a, func(s snapshot) (string, error) {
		x, err := s.agent(name, false)
		if err != nil {
			return "", err
		}
		return x.listed, nil
	})
}

// AgentWrite is one version of an agent, as a client sends it.
type AgentWrite struct {
	Mode Mode
	// Card is a JSON text.
	Card string
	// RegistrationType defaults to that in the card, or else to SERVICE in a Release, to URL in a Create, and to the agent's in an Update.
	RegistrationType string
	Latest           bool
}

// PutAgent stores a card. A Release of a version that exists changes nothing, whatever its content.
func (a Access) PutAgent(ctx context.Context, w AgentWrite) error {
	card, err := readCard(w.Card)
	if err != nil {
		return err
	}
	name := card.text("name")
	w.RegistrationType = strings.ToUpper(w.RegistrationType)
	if err := cmp.Or(a.permit(name, true), checkAgentName(name), checkAgentVersion(card.text("version")), checkRegistrationType(w.RegistrationType)); err != nil {
		return err
	}
	return a.change(ctx, func(_ context.Context, s snapshot) ([]config.Op, error) {
		x, err := s.agent(name, true)
		if absent(err) && w.Mode != Update {
			x, err = &index{kind: agents, id: agentID(name), name: name}, nil
		}
		if err != nil {
			return nil, err
		}
		return s.planCard(x, card, w)
	})
}

func (s snapshot) planCard(x *index, card Object, w AgentWrite) ([]config.Op, error) {
	name, date := card.text("version"), quote(now())
	listed := x.detail(name)
	if listed != nil && w.Mode == Release {
		return nil, nil
	}
	card, err := s.settleCard(x, card, w)
	if err != nil {
		return nil, err
	}
	v := version{name, Object{{"version", quote(name)}, {"createdAt", cmp.Or(listed.raw("createdAt"), date)}, {"updatedAt", date}}, []string{card.String()}, w.Latest}
	switch {
	case listed != nil && s.holds(x, v) && (!w.Latest || x.latest == name):
		return nil, nil
	case w.Mode == Create && len(x.versions) > 0:
		return nil, conflict(codeConflict, "agent %q exists; update it instead", x.name)
	}
	return s.put(x, v)
}

// DeleteAgent deletes one version, or for "" all. As in Nacos, what is absent is no error.
func (a Access) DeleteAgent(ctx context.Context, name, version string) error {
	return a.change(ctx, func(_ context.Context, s snapshot) ([]config.Op, error) {
		x, err := s.agent(name, true)
		switch {
		case absent(err):
			return nil, nil
		case err != nil:
			return nil, err
		case version != "" && x.detail(version) == nil:
			return nil, nil
		}
		return s.drop(x, x.selected(version))
	})
}
