package watch

import (
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Namespace is the namespace that a watch names, else the default one.
func Namespace(r *request.Context) string {
	return r.Either("namespace", "namespaceId", registry.DefaultNamespace)
}

// Service is the one service that a watch names; one is false for a watch of several. The
// key is not checked.
func Service(r *request.Context) (key registry.ServiceKey, one bool) {
	name := serviceName(r)
	return registry.NewServiceKey(Namespace(r), r.Either("group", "groupName", registry.DefaultGroup), name), name != ""
}

func serviceName(r *request.Context) string { return r.Either("service", "serviceName", "") }

// watchQuery reads what is watched and from where on.
func watchQuery(r *request.Context) (q notify.Watch, err error) {
	q.Namespace, q.Group = Namespace(r), r.Either("group", "groupName", registry.DefaultGroup)
	one, many := serviceName(r), r.Optional("services", "")
	switch {
	case one == "" && many == "":
		return q, registry.Invalid("service", "", "a watch needs service=NAME or services=PREFIX*")
	case one != "" && many != "":
		return q, registry.Invalid("services", many, "cannot be given together with service")
	case many != "":
		prefix, found := strings.CutSuffix(many, "*")
		if !found || strings.Contains(prefix, "*") {
			return q, registry.Invalid("services", many, "must be a prefix with * at its end")
		}
		q.Name, q.Prefix = prefix, true
	default:
		key, _ := Service(r)
		if q.Group == registry.AnyGroup {
			return q, registry.Invalid("group", q.Group, "one service is in one group; * goes with services")
		}
		if err := registry.ValidateServiceKey(key); err != nil {
			return q, err
		}
		q.Group, q.Name = key.Group(), key.FullName()
	}
	q.After, q.Resume, err = watchIndex(r)
	return q, err
}

// watchIndex is the index that the watcher has seen. The header wins: it is newer than
// the address with which a browser comes back. 0 is as none.
func watchIndex(r *request.Context) (index uint64, resume bool, err error) {
	text := r.Optional("index", "")
	if v := r.Gin.Request.Header[lastEventHeader]; len(v) > 0 && v[0] != "" {
		text = v[0]
	}
	if text == "" {
		return 0, false, nil
	}
	if index, err = strconv.ParseUint(text, 10, 63); err != nil {
		return 0, false, registry.Invalid("index", text, "must be an index")
	}
	return index, index > 0, nil
}

// pollWait reads `wait`: a duration such as 30s, or a number of seconds.
func pollWait(r *request.Context) (wait time.Duration, polls bool, err error) {
	text := r.Optional("wait", "")
	if text == "" {
		return 0, false, nil
	}
	if wait, err = time.ParseDuration(text); err != nil {
		wait, err = time.ParseDuration(text + "s")
	}
	if err != nil || wait < 0 || wait > maxPollWait {
		return 0, false, registry.Invalid("wait", text, "must be a duration from 0s to "+maxPollWait.String())
	}
	return wait, true, nil
}
