package aiapi

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/airegistry"
)

// envelopeSize is the room for what stands around the data.
const envelopeSize = 64

func respond(r *request.Context, data airegistry.Object, err error) error {
	if err == nil {
		err = r.ReserveBuffer(data.Size() + envelopeSize)
	}
	if err != nil {
		return err
	}
	return r.JSON(append(data.Append(envelope.Begin(r)), '}'))
}

func done(r *request.Context, err error) error {
	if err != nil {
		return err
	}
	return envelope.OK(r)
}

// flag refuses a word that is no boolean. Python spells them True and False.
func flag(r *request.Context, name string, usual bool) (bool, error) {
	on, err := strconv.ParseBool(r.Optional(name, strconv.FormatBool(usual)))
	if err != nil {
		return false, request.Illegal(name + " must be true or false")
	}
	return on, nil
}

func list(nameParam string, find func(airegistry.Access, context.Context, airegistry.Search) (airegistry.Object, error)) handler {
	return func(r *request.Context, a airegistry.Access) error {
		page, badPage := request.Integer(r.Optional("pageNo", "1"))
		size, badSize := request.Integer(r.Optional("pageSize", strconv.Itoa(defaultPageSize)))
		if err := cmp.Or(badPage, badSize); err != nil {
			return err
		}
		found, err := find(a, r.Context(), airegistry.Search{Name: r.Optional(nameParam, ""), Mode: r.Optional("search", ""), Page: page, Size: size})
		return respond(r, found, err)
	}
}

func serverRef(r *request.Context) airegistry.Ref {
	return airegistry.Ref{ID: r.Optional("mcpId", ""), Name: r.Optional("mcpName", ""), Version: r.Optional("version", "")}
}

func getServer(r *request.Context, a airegistry.Access) error {
	server, err := a.Server(r.Context(), serverRef(r))
	return respond(r, server, err)
}

func putServer(mode airegistry.Mode) handler {
	return func(r *request.Context, a airegistry.Access) error {
		latest, err := flag(r, "latest", true)
		w := airegistry.ServerWrite{Mode: mode, Name: r.Optional("mcpName", ""), Latest: latest,
			Server: r.Optional("serverSpecification", ""), Tools: r.Optional("toolSpecification", ""),
			Resources: r.Optional("resourceSpecification", ""), Endpoint: r.Optional("endpointSpecification", "")}
		if err = cmp.Or(err, r.HoldMore(copies*int64(len(w.Server)+len(w.Tools)+len(w.Resources)+len(w.Endpoint)))); err != nil {
			return err
		}
		id, err := a.PutServer(r.Context(), w)
		if err != nil || mode == airegistry.Update {
			return done(r, err)
		}
		return envelope.Data(r, id)
	}
}

func deleteServer(r *request.Context, a airegistry.Access) error {
	return done(r, a.DeleteServer(r.Context(), serverRef(r)))
}

func getAgent(r *request.Context, a airegistry.Access) error {
	name, version, registrationType := r.Optional("agentName", ""), r.Optional("version", ""), r.Optional("registrationType", "")
	if strings.EqualFold(registrationType, "URL") { // a maintainer must be able to edit a card whose address is drained
		agent, err := a.InspectAgent(r.Context(), name, version)
		return respond(r, agent.Card, err)
	}
	card, err := a.Agent(r.Context(), name, version, registrationType)
	return respond(r, card, err)
}

func agentVersions(r *request.Context, a airegistry.Access) error {
	versions, err := a.AgentVersions(r.Context(), r.Optional("agentName", ""))
	if err == nil {
		err = r.ReserveBuffer(len(versions) + envelopeSize)
	}
	if err != nil {
		return err
	}
	return r.JSON(append(append(envelope.Begin(r), versions...), '}'))
}

func putAgent(mode airegistry.Mode) handler {
	return func(r *request.Context, a airegistry.Access) error {
		latest, err := flag(r, "setAsLatest", false)
		w := airegistry.AgentWrite{Mode: mode, Card: r.Optional("agentCard", ""), RegistrationType: r.Optional("registrationType", ""), Latest: latest}
		if err = cmp.Or(err, r.HoldMore(2*copies*int64(len(w.Card)))); err != nil { // the index repeats the skills
			return err
		}
		return done(r, a.PutAgent(r.Context(), w))
	}
}

func deleteAgent(r *request.Context, a airegistry.Access) error {
	return done(r, a.DeleteAgent(r.Context(), r.Optional("agentName", ""), r.Optional("version", "")))
}
