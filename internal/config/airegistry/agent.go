package airegistry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
)

// The registration types: a card is served with the live endpoints, or with its own url.
const byService, byURL = "SERVICE", "URL"

// maxAgentName is the limit of Nacos.
const maxAgentName = 64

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
	return "____:" + id.String()
}

func checkAgentName(name string) error {
	if len(name) > maxAgentName || strings.ContainsFunc(name, func(c rune) bool { return c < ' ' || c > '~' }) {
		return invalid("the name %.128q must have at most %d printable ASCII characters", name, maxAgentName)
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
	if len(name) <= config.MaxDataID {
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
		x, err := s.agent(name, false)
		if err != nil {
			return nil, err
		}
		version, err := x.resolve(version)
		if err != nil {
			return nil, err
		}
		key := s.key(cardPart, x.id, version)
		stored, err := cardForm.of(s, key)
		if err != nil {
			return nil, err
		}
		card := slices.Clone(stored)
		if card.text("name") != name {
			return nil, damaged(key)
		}
		card.set("latestVersion", strconv.FormatBool(version == x.latest))
		if strings.EqualFold(cmp.Or(registrationType, card.text("registrationType")), byService) {
			err = s.addInterfaces(&card, s.agentService(name, version))
		}
		return card, err
	})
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
	// RegistrationType defaults to SERVICE in a Release, to URL in a Create, and to the agent's in an Update.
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
	if err := cmp.Or(a.permit(name, true), checkAgentName(name), checkVersion(card.text("version"))); err != nil {
		return err
	}
	if w.RegistrationType = strings.ToUpper(w.RegistrationType); !slices.Contains([]string{"", byService, byURL}, w.RegistrationType) {
		return invalid("registrationType must be %s or %s", byURL, byService)
	}
	return a.change(ctx, func(_ context.Context, s snapshot) ([]config.Op, error) {
		x, err := s.agent(name, true)
		if absent(err) && w.Mode != Update {
			x, err = &index{kind: agents, id: agentID(name), name: name}, nil
		}
		if err != nil {
			return nil, err
		}
		return s.planCard(x, slices.Clone(card), w)
	})
}

func (s snapshot) planCard(x *index, card Object, w AgentWrite) ([]config.Op, error) {
	usual := [...]string{Release: byService, Create: byURL, Update: x.fields.text("registrationType")}[w.Mode]
	card.setText("registrationType", cmp.Or(w.RegistrationType, usual))
	name, date := card.text("version"), quote(now())
	listed := x.detail(name)
	v := version{name, Object{{"version", quote(name)}, {"createdAt", cmp.Or(listed.raw("createdAt"), date)}, {"updatedAt", date}}, []string{card.String()}, w.Latest}
	switch {
	case listed != nil && w.Mode == Release:
		return nil, nil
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
