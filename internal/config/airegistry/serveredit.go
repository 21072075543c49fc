package airegistry

import (
	"errors"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

// checkEdit refuses a server that was read from a node and then changed in a field that the write would not store.
// A release_date marks such a server. The MCP router sends none: it writes what it has read of one version into another.
func (s snapshot) checkEdit(x *index, r *release) error {
	date := r.sent.object("versionDetail").text("release_date")
	if date == "" || len(x.versions) == 0 || r.mode != Update && r.sent.raw("allVersions") == "" {
		return nil
	}
	if err := checkEditedVersion(x, r); err != nil {
		return err
	}
	base := x.latest
	for _, version := range []string{r.Version, r.sent.text("version")} {
		if x.detail(version) != nil {
			base = version
		}
	}
	served, err := s.serverDetail(x, base)
	if errors.As(err, new(*Error)) {
		return nil // an update is how a damaged version is repaired
	} else if err != nil {
		return err
	}
	if err := checkCopies(r, served); err != nil {
		return err
	}
	if date != x.detail(base).text("release_date") {
		return nil // a later write, such as the first try of this one, may have changed the reports
	}
	return s.checkReports(r, served)
}

// checkReports refuses a change in the fields of a returned server that no write stores. Of the endpoints only the DIRECT
// ones are compared, since replicas start and stop between a query and a write.
func (s snapshot) checkReports(r *release, served Object) error {
	remote := served.object("remoteServerConfig")
	ref := remote.object("serviceRef")
	var backends, fronts []Object
	if key, _ := s.serviceOf(ref); s.ownsService(r.Name, key) {
		for _, in := range serving(s.registry.services.Service(key)) {
			if !in.Ephemeral {
				backends = append(backends, endpoint(in.IP, in.Port, endpointFields(ref.raw("transportProtocol"), remote.raw("exportPath"), "")))
			}
		}
	}
	entries, _ := remote.objects("frontEndpointConfigList", maxFronts)
	for _, front := range entries {
		if strings.EqualFold(front.text("endpointType"), "DIRECT") {
			host, port, _ := frontAddress(front)
			fronts = append(fronts, endpoint(host, port, frontFields(front)))
		}
	}
	unchanged := func(field string) bool { return alike(r.sent.raw(field), served.raw(field)) }
	for _, report := range []struct {
		field, source string
		kept          bool
	}{
		{"backendEndpoints", "endpointSpecification and remoteServerConfig.exportPath", listsAll(r.sent.raw("backendEndpoints"), backends)},
		{"frontendEndpoints", "remoteServerConfig.frontEndpointConfigList", len(entries) > 0 && listsAll(r.sent.raw("frontendEndpoints"), fronts)},
		{"capabilities", "toolSpecification and resourceSpecification", unchanged("capabilities")},
		{"namespaceId", "the parameter namespaceId", unchanged("namespaceId")},
	} {
		if !report.kept && !isEmpty(r.sent.raw(report.field)) {
			return invalid("serverSpecification.%s is not what a query returns now, and follows from %s: change that, and leave the field out", report.field, report.source)
		}
	}
	return nil
}

// listsAll ignores the headers of endpoints, to which Java adds defaults.
func listsAll(list string, endpoints []Object) bool {
	identity := func(o Object) [4]string {
		return [4]string{o.text("address"), o.text("port"), o.text("path"), o.text("protocol")}
	}
	lacking := map[[4]string]bool{}
	for _, o := range endpoints {
		lacking[identity(parse(o.String()))] = true // parse drops the nulls
	}
	jsonscan.ReadArray(list, func(v jsonscan.Value) bool {
		delete(lacking, identity(parse(v.Raw)))
		return true
	})
	return len(lacking) == 0
}

// checkEditedVersion compares versionDetail with its copy in allVersions.
func checkEditedVersion(x *index, r *release) error {
	detail, version := r.sent.object("versionDetail"), r.sent.text("version")
	all, _ := r.sent.objects("allVersions", config.MaxOps)
	i := slices.IndexFunc(all, func(v Object) bool { return v.text("version") == r.Version })
	switch {
	case version != "" && version != r.Version && (i >= 0 || x.detail(version) == nil && x.detail(r.Version) != nil):
		return invalid("serverSpecification.version %.80q and versionDetail.version %q disagree: change both", version, r.Version)
	case i < 0:
		return nil
	case detail.text("release_date") != all[i].text("release_date"):
		return invalid("versionDetail.release_date is the time of the last write, and cannot be set")
	}
	latest := detail.raw("is_latest")
	if latest != "" && latest != all[i].raw("is_latest") && (latest == "true") != (r.latest || x.latest == r.Version) {
		return invalid("versionDetail.is_latest cannot be set: update the version that is to be the latest, with the parameter latest=true")
	}
	return nil
}

// checkCopies refuses a changed field that a parameter would overwrite with the stored value.
func checkCopies(r *release, served Object) error {
	for _, c := range []struct{ field, parameter, sent, stored, next string }{
		{"toolSpec", "toolSpecification", r.sent.raw("toolSpec"), served.raw("toolSpec"), r.attached[0]},
		{"resourceSpec", "resourceSpecification", r.sent.raw("resourceSpec"), served.raw("resourceSpec"), r.attached[1]},
		{"remoteServerConfig.serviceRef", "endpointSpecification", serviceRef(r.sent), serviceRef(served), serviceRef(r.server)},
	} {
		if !isEmpty(c.sent) && !alike(c.sent, c.stored) && alike(c.next, c.stored) {
			return invalid("serverSpecification.%s and %s disagree: change both, or leave out one", c.field, c.parameter)
		}
	}
	return nil
}
