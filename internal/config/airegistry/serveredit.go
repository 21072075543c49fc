package airegistry

import (
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// reports are the fields of a returned server that no write stores, each with the way to change it.
var reports = []struct{ field, source string }{
	{"backendEndpoints", "endpointSpecification and remoteServerConfig.exportPath"},
	{"frontendEndpoints", "remoteServerConfig.frontEndpointConfigList"},
	{"capabilities", "toolSpecification and resourceSpecification"},
	{"namespaceId", "the parameter namespaceId"},
}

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
	for _, report := range reports {
		if sent := r.sent.raw(report.field); !isEmpty(sent) && !alike(sent, served.raw(report.field)) {
			return invalid("serverSpecification.%s is not what a query returns now, and follows from %s: change that, and leave the field out", report.field, report.source)
		}
	}
	return nil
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
	reference := func(server Object) string { return server.object("remoteServerConfig").raw("serviceRef") }
	for _, c := range []struct{ field, parameter, sent, stored, next string }{
		{"toolSpec", "toolSpecification", r.sent.raw("toolSpec"), served.raw("toolSpec"), r.attached[0]},
		{"resourceSpec", "resourceSpecification", r.sent.raw("resourceSpec"), served.raw("resourceSpec"), r.attached[1]},
		{"remoteServerConfig.serviceRef", "endpointSpecification", reference(r.sent), reference(served), reference(r.server)},
	} {
		if !isEmpty(c.sent) && !alike(c.sent, c.stored) && alike(c.next, c.stored) {
			return invalid("serverSpecification.%s and %s disagree: change both, or leave out one", c.field, c.parameter)
		}
	}
	return nil
}
