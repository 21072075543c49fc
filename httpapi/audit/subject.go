package audit

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
	"github.com/rollcall-io/rollcall/internal/limits/quotaedit"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// subject is what a command changes. A command is never written itself: only the values built
// here reach the log, so a new command cannot leak a secret.
type subject struct {
	action, target string
	// value reads the target's present value, nil when it does not exist.
	value func() any
}

func (w *Recorder) subjectOf(c command.Command) subject {
	key, _ := command.KeyOf(c)
	switch c := c.(type) {
	case command.Register:
		return w.instance("instance.register", key)
	case command.Update:
		return w.instance("instance.update", key)
	case command.Patch:
		if c.Lasting {
			return w.edit(key)
		}
		return w.instance("instance.update", key)
	case command.Deregister:
		return w.instance("instance.deregister", key)
	case command.MetadataBatch:
		return w.metadataBatch(c)
	case command.OverrideSet:
		return w.override("override.set", c.Override.Key)
	case command.OverrideClear:
		return w.override("override.clear", c.Key)
	case standing.Change:
		return w.standingDrain(c)
	case fallback.Rule:
		return w.fallback(c)
	case command.ServiceCreate:
		return w.service("service.create", c.Key)
	case command.ServiceUpdate:
		return w.service("service.update", c.Key)
	case command.ServiceMinimum:
		return w.minimum(c.Key)
	case command.ServiceDelete:
		return w.service("service.delete", c.Key)
	case command.ClusterUpdate:
		return w.cluster(c.Key, c.Cluster.Name)
	}
	return w.adminSubjectOf(c)
}

func (w *Recorder) adminSubjectOf(c command.Command) subject {
	switch c := c.(type) {
	case command.NamespaceCreate:
		return w.namespace("namespace.create", c.Namespace.ID)
	case command.NamespaceUpdate:
		return w.namespace("namespace.update", c.Namespace.ID)
	case command.NamespaceDelete:
		return w.deletedNamespace(c.ID)
	case mirror.Keep:
		return w.keep(c.Namespace)
	case config.HoldChange:
		return subject{"config.hold.release", "cluster", noValue} // no request sets it
	case command.QuotaSet:
		return w.quota(c.Quota)
	case command.SwitchSet:
		return subject{"switch.set", c.Entry, func() any { return view.Metadata(w.State.Switches().Pairs())[c.Entry] }}
	case command.UserCreate:
		return w.user("user.create", c.User.Name)
	case command.UserUpdate:
		return subject{"user.password", c.User.Name, noValue}
	case command.UserDelete:
		return w.user("user.delete", c.Name)
	case command.RoleAdd:
		return w.role("role.grant", c.Binding.Role)
	case command.RoleRemove:
		return w.role("role.revoke", c.Binding.Role)
	case command.AdminSet:
		if c.Admin {
			return w.user("admin.grant", c.User)
		}
		return w.user("admin.revoke", c.User)
	case command.PermissionAdd:
		return w.role("permission.add", c.Permission.Role)
	case command.PermissionAhead:
		return w.role("permission.add", c.Permission.Role)
	case command.PersonSet:
		switch c.Role {
		case "":
			return w.user("user.groups", c.Person.User)
		case account.RoleAdmin:
			return w.user("admin.grant", c.Person.User)
		}
		return w.role("role.grant", c.Role)
	case command.PermissionRemove:
		return w.role("permission.remove", c.Permission.Role)
	case command.TokenCreate:
		return w.token("token.create", c.Token.Name)
	case command.TokenRevoke:
		return w.token("token.revoke", c.Name)
	case rotation.Change:
		return w.signingKey(c)
	case command.Logout:
		return subject{ActionLogout, c.User, noValue}
	}
	return subject{action: fmt.Sprintf("%T", c), value: noValue}
}

// detailOf is what a role gains or loses. Its values say that too, but only if the change is accepted, and cannot be searched.
func detailOf(c command.Command) string {
	permission := func(p account.Permission) string { return p.Resource + " " + p.Action }
	switch c := c.(type) {
	case command.RoleAdd:
		return c.Binding.User
	case command.RoleRemove:
		return c.Binding.User
	case command.PersonSet:
		if c.Role != "" && c.Role != account.RoleAdmin {
			return c.Person.User
		}
	case command.PermissionAdd:
		return permission(c.Permission)
	case command.PermissionAhead:
		return permission(c.Permission)
	case command.PermissionRemove:
		return permission(c.Permission)
	}
	return ""
}

func noValue() any { return nil }

// addressText is "host:port cluster", with an IPv6 host in brackets.
func addressText(a registry.Address) string {
	return net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port))) + " " + a.Cluster
}

func (w *Recorder) instance(action string, key registry.InstanceKey) subject {
	return subject{action, key.Service.String() + " " + addressText(key.Address()), func() any {
		in := w.State.Instance(key)
		if in == nil {
			return nil
		}
		s := in.Edited().Spec
		return apiv1.InstanceSpec{Ephemeral: &s.Ephemeral, Weight: &s.Weight, Enabled: &s.Enabled, Healthy: &s.Healthy,
			App: s.App, Metadata: redacted(s.Metadata)}
	}}
}

// edit shows only the edited values, since the client's own metadata may be large and does not change.
func (w *Recorder) edit(key registry.InstanceKey) subject {
	return subject{"instance.update", key.Service.String() + " " + addressText(key.Address()), func() any {
		in := w.State.Instance(key)
		if in == nil {
			return nil
		}
		s := in.Edited().Spec
		shown := apiv1.InstanceSpec{Weight: &s.Weight, Enabled: &s.Enabled}
		if e := in.Edit(); e != nil {
			shown.Metadata = redacted(e.Metadata)
		}
		return shown
	}}
}

// batchShown bounds the instances whose metadata one record holds.
const batchShown = 20

func (w *Recorder) metadataBatch(c command.MetadataBatch) subject {
	return subject{"instance.metadata", c.Service.String(), func() any {
		s := w.State.Service(c.Service)
		if s == nil {
			return nil
		}
		instances := s.Instances()
		if len(c.Targets) > 0 {
			instances = rest.Map(c.Targets, func(t registry.Target) *registry.Instance { return s.Instance(t.Address) })
		}
		shown := map[string]map[string]string{}
		for _, in := range instances[:min(len(instances), batchShown)] {
			if in != nil {
				shown[addressText(in.Address)] = redacted(in.Edited().Metadata)
			}
		}
		return shown
	}}
}

func (w *Recorder) override(action string, key registry.InstanceKey) subject {
	return subject{action, key.Service.String() + " " + addressText(key.Address()), func() any {
		o := w.Override(key)
		if o == nil {
			return nil
		}
		values := view.Override(o).OverrideValues
		values.Metadata = redacted(o.Metadata)
		return values
	}}
}

// hostSubjects are those of the single drains, so that a search for an instance finds them. An end leaves out what it does not change.
func (w *Recorder) hostSubjects(c command.HostDrain) (subjects []subject) {
	for _, key := range c.Keys {
		old := w.Override(key)
		next := c.Step(key, old)
		switch {
		case c.End && next == old:
		case next == nil:
			subjects = append(subjects, w.override("override.clear", key))
		default:
			subjects = append(subjects, w.override("override.set", key))
		}
	}
	return subjects
}

func (w *Recorder) standingDrain(c standing.Change) subject {
	action := "standing_drain.set"
	if c.End {
		action = "standing_drain.end"
	}
	return subject{action, c.Namespace + "/" + c.String(), func() any {
		if r := w.Standing.StandingDrains().Get(&c.Selector); r != nil {
			return apiv1.Terms{Reason: r.Reason, Until: apiv1.Time(r.Until)}
		}
		return nil
	}}
}

func (w *Recorder) fallback(c fallback.Rule) subject {
	action := "fallback.set"
	if len(c.Sources) == 0 {
		action = "fallback.delete"
	}
	return subject{action, c.String(), func() any {
		if r := w.Fallbacks.Fallbacks().Get(c.Scope); r != nil {
			return apiv1.FallbackSpec{Sources: r.Names()}
		}
		return nil
	}}
}

func (w *Recorder) keep(id string) subject {
	return subject{"namespace.keep", id, func() any {
		if until := w.Links.Keeps().Until(id); until != 0 {
			return apiv1.Terms{Until: apiv1.Time(until)}
		}
		return nil
	}}
}

func (w *Recorder) service(action string, key registry.ServiceKey) subject {
	return subject{action, key.String(), func() any {
		s := w.State.Service(key)
		if s == nil {
			return nil
		}
		spec := view.ServiceSpec(s.ServiceSpec)
		spec.Metadata = redacted(s.Metadata)
		return spec
	}}
}

func (w *Recorder) minimum(key registry.ServiceKey) subject {
	return subject{"service.minimum", key.String(), func() any {
		s := w.State.Service(key)
		if s == nil || s.MinInstances == nil {
			return nil
		}
		return apiv1.ServiceMinimum{MinInstances: *s.MinInstances}
	}}
}

func (w *Recorder) cluster(key registry.ServiceKey, name string) subject {
	return subject{"service.cluster", key.String() + " " + name, func() any {
		if s := w.State.Service(key); s != nil {
			if c, found := s.Cluster(name); found {
				spec := view.ClusterSpec(c)
				spec.Metadata = redacted(c.Metadata)
				spec.Checker.Path, _, _ = strings.Cut(spec.Checker.Path, "?") // a query may hold a token
				return spec
			}
		}
		return nil
	}}
}

func (w *Recorder) namespace(action, id string) subject {
	return subject{action, id, func() any {
		if n, found := form.NamespaceRecord(w.State.Namespaces(), id); found {
			return apiv1.NamespaceSpec{Name: n.Name, Description: n.Description}
		}
		return nil
	}}
}

// deletedNamespace also has the drafts, fallbacks and access that go with it, so that an operator can set them up again.
func (w *Recorder) deletedNamespace(id string) subject {
	record := w.namespace("namespace.delete", id)
	return subject{record.action, id, func() any {
		set := w.State.Dependents(id).Set
		set.Histories = nil
		all := view.Dependents(set)
		if len(all) == 0 {
			return record.value()
		}
		spec, _ := record.value().(apiv1.NamespaceSpec)
		return struct {
			apiv1.NamespaceSpec
			Dependents []apiv1.NamespaceDependent `json:"dependents"`
		}{spec, all}
	}}
}

func (w *Recorder) user(action, name string) subject {
	return subject{action, name, func() any {
		accounts := w.State.Accounts()
		if user, found := accounts.User(name); found {
			return view.User(accounts, user.Name)
		}
		return nil
	}}
}

func (w *Recorder) token(action, name string) subject {
	return subject{action, name, func() any {
		if t := w.State.Accounts().Token(name); t != nil {
			return view.APIToken(t)
		}
		return nil
	}}
}

// signingKey shows fingerprints. No request marks a key as exposed.
func (w *Recorder) signingKey(c rotation.Change) subject {
	return subject{"key.rotate", c.Of.String(), func() any {
		accounts := w.State.Accounts()
		shown := map[string]any{"fingerprint": keyring.PrintOf(accounts.Key).String()}
		if old, _ := accounts.Keys.Find(c.Of); old.Until != 0 {
			shown["oldKeyUntil"] = apiv1.Time(old.Until)
		}
		return shown
	}}
}

func (w *Recorder) role(action, name string) subject {
	return subject{action, name, func() any { return view.Role(w.State.Accounts(), clip(name)) }}
}

func redacted(m registry.Metadata) map[string]string {
	out := view.Metadata(m)
	for key, value := range out {
		if secrets.InMetadata(key, value) {
			out[key] = "[redacted]"
		}
	}
	return out
}

func (w *Recorder) quota(q registry.Quota) subject {
	action := "quota.set"
	if q.ConfigBytes == quotaedit.Keep && w.Quotas != nil {
		q.ConfigBytes = w.Quotas().Get(q.Namespace).ConfigBytes
	}
	if !q.Limits() {
		action = "quota.delete"
	}
	return subject{action, q.Namespace, func() any {
		if present := w.Quotas().Get(q.Namespace); present.Limits() {
			return view.Quota(present)
		}
		return nil
	}}
}
