package nativeai

import (
	"cmp"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// byService is the registration type of an agent that needs live endpoints.
const byService = "SERVICE"

const (
	// copies is how often a specification is copied while it is masked and taken apart.
	copies = 6
	// perValue is the most that one JSON value adds, as a mask or as an item of the response, in bytes.
	perValue = 192
)

// served is a version with its live endpoints. For an agent, it is an object with the members card, live and own.
func (c call) served(e apiv1.AIEntry, version string) (value, error) {
	if e.Kind == apiv1.AIAgent {
		agent, err := c.access.InspectAgent(c, e.Name, version)
		card, err := c.keep(agent.Card, err)
		if err == nil {
			err = c.Request.Reserve(len(card) + len(agent.Live) + len(agent.Own))
		}
		if err != nil {
			return "", err
		}
		return `{"card":` + card + `,"live":` + value(agent.Live) + `,"own":` + value(cmp.Or(agent.Own, "[]")) + "}", nil
	}
	return c.keep(c.access.Server(c, airegistry.Ref{Name: e.Name, Version: version}))
}

// count adds to an item of a list what only its version tells. One damaged entry does not fail the list.
func (c call) count(e *apiv1.AIEntry) error {
	return c.Request.Building(0, func() error {
		served, err := c.served(*e, "")
		if refusal, is := errors.AsType[*airegistry.Error](err); is {
			e.Damaged = refusal.Status != http.StatusNotFound
			return nil
		}
		e.Live = liveCount(e.Kind, served)
		if e.Kind == apiv1.AIAgent {
			served = served.get("card")
			e.Protocol = strings.Clone(served.text("preferredTransport"))
		}
		e.Version = strings.Clone(served.text("version")) // the index may name one that is gone
		return err
	})
}

// liveEndpoints is an array, or empty.
func liveEndpoints(kind string, served value) value {
	if kind == apiv1.AIServer {
		return served.get("backendEndpoints")
	}
	return served.get("live")
}

func liveCount(kind string, served value) *int {
	live := liveEndpoints(kind, served)
	if live == "null" || kind == apiv1.AIAgent && !strings.EqualFold(served.get("card").text("registrationType"), byService) {
		return nil
	}
	return new(live.length())
}

func (c call) detail(e apiv1.AIEntry, version string, showSecrets bool) (apiv1.AIDetail, error) {
	d := apiv1.AIDetail{AIEntry: e, Versions: []apiv1.AIVersion{}, Endpoints: []apiv1.AIEndpoint{}, Tools: []apiv1.AITool{}}
	served, err := c.served(e, version)
	err = cmp.Or(err, c.Request.Reserve(copies*len(served)+perValue*jsonscan.Measure(string(served)).Values))
	if err != nil {
		return d, err
	}
	if !showSecrets {
		text, found := secrets.MaskJSON(string(served))
		served, d.Masked = value(text), found
	}
	d.Live = liveCount(e.Kind, served)
	if e.Kind == apiv1.AIServer {
		describeServer(&d, served)
		return d, nil
	}
	versions, err := c.access.AgentVersions(c, e.Name)
	describeAgent(&d, served)
	addVersions(&d, value(versions), "latest", "updatedAt")
	return d, err
}

func describeServer(d *apiv1.AIDetail, server value) {
	d.Version, d.Description = server.text("version"), server.text("description")
	d.Protocol, d.Disabled = server.text("protocol"), server.get("enabled") == "false"
	add := func(source string, endpoints value) {
		for e := range endpoints.elements {
			address := net.JoinHostPort(registry.BareIP(e.text("address")), e.text("port"))
			if path := e.text("path"); path != "" {
				address += "/" + strings.TrimPrefix(path, "/")
			}
			d.Endpoints = append(d.Endpoints, apiv1.AIEndpoint{Address: address, Protocol: cmp.Or(e.text("protocol"), d.Protocol), Source: source})
		}
	}
	add(apiv1.AILive, liveEndpoints(d.Kind, server))
	add(apiv1.AIFront, server.get("frontendEndpoints"))
	addVersions(d, server.get("allVersions"), "is_latest", "release_date")
	tools := server.get("toolSpec")
	addTools(d, tools.get("tools"))
	d.Specification = server.without("name", "namespaceId", "description", "protocol", "enabled", "version", "versionDetail", "allVersions",
		"backendEndpoints", "frontendEndpoints", "toolSpec")
	if rest := tools.without("tools"); len(rest) > len("{}") {
		d.Specification = append(with(d.Specification[:len(d.Specification)-1], "toolSpec", string(rest)), '}')
	}
}

// describeAgent lists the card's own addresses too if clients get those.
func describeAgent(d *apiv1.AIDetail, agent value) {
	card := agent.get("card")
	d.Version, d.Description, d.Protocol = card.text("version"), card.text("description"), card.text("preferredTransport")
	add := func(source string, interfaces value) {
		for e := range interfaces.elements {
			d.Endpoints = append(d.Endpoints, apiv1.AIEndpoint{Address: e.text("url"), Protocol: e.text("protocolBinding"), Source: source})
		}
	}
	add(apiv1.AILive, agent.get("live"))
	if d.Live == nil || *d.Live == 0 {
		add(apiv1.AICard, agent.get("own"))
	}
	addTools(d, card.get("skills"))
	d.Specification = card.without("name", "description", "version", "latestVersion", "preferredTransport", "skills", "additionalInterfaces")
}

func addVersions(d *apiv1.AIDetail, versions value, latest, released string) {
	for v := range versions.elements {
		d.Versions = append(d.Versions, apiv1.AIVersion{Version: v.text("version"), Latest: v.get(latest) == "true", Released: v.text(released)})
	}
	slices.Reverse(d.Versions)
}

func addTools(d *apiv1.AIDetail, tools value) {
	for tool := range tools.elements {
		d.Tools = append(d.Tools, apiv1.AITool{Name: cmp.Or(tool.text("name"), tool.text("id")), Description: tool.text("description"),
			Definition: tool.without("name", "description")})
	}
}
