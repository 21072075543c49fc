package form

import (
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Instance reads the instance that POST and PUT describe, checked in Nacos' order.
func Instance(r *request.Context, ephemeral bool, w *Warnings) (registry.ServiceKey, registry.Spec, error) {
	var spec registry.Spec
	key, err := RequiredService(r)
	if err != nil {
		return key, spec, err
	}
	if spec.Address, err = Address(r, Cluster(r)); err != nil {
		return key, spec, err
	}
	spec.Weight = 1
	if v := r.Optional("weight", ""); v != "" {
		if spec.Weight, err = request.Weight(v); err != nil {
			return key, spec, err
		}
	}
	spec.Enabled = request.IsTrue(r.Optional("enabled", r.Optional("enable", "true")))
	spec.Healthy = request.IsTrue(r.Optional("healthy", "true"))
	spec.App = r.Optional("app", "DEFAULT")
	if v := r.Optional("ephemeral", ""); v != "" {
		spec.Ephemeral = request.IsTrue(v)
	} else {
		spec.Ephemeral = ephemeral
	}
	text, _ := r.Params.Get("metadata")
	if spec.Metadata, err = ParseMetadata(text); err != nil {
		return key, spec, err
	}
	return key, spec, checkInstance(r, key, spec, w)
}

// checkInstance validates what a registration says, Nacos' own refusals first.
func checkInstance(r *request.Context, key registry.ServiceKey, spec registry.Spec, w *Warnings) error {
	if err := request.CheckWeight(spec.Weight); err != nil {
		return err
	}
	return checkBeat(r, key, spec, w)
}

// checkBeat is checkInstance for a full beat, whose weight is put into its bounds instead.
func checkBeat(r *request.Context, key registry.ServiceKey, spec registry.Spec, w *Warnings) error {
	if err := CheckNewService(r, key); err != nil {
		return err
	}
	if err := CheckCluster(spec.Cluster); err != nil {
		return err
	}
	bad, err := CheckSpec(r, key, spec)
	if err != nil {
		return err
	}
	w.Warn(key, spec, bad)
	return nil
}

// PatchFields reads the fields that a PATCH gives.
func PatchFields(r *request.Context, p *command.Patch) error {
	if v := r.Optional("metadata", ""); v != "" {
		m, err := ParseMetadata(v)
		if err != nil {
			return err
		}
		if err := registry.ValidateMetadata(m); err != nil {
			return err
		}
		if _, _, err := registry.ParseTimeouts(m); err != nil {
			return err
		}
		p.Metadata = &m
	}
	if v := r.Optional("app", ""); v != "" {
		if err := registry.ValidateApp(v); err != nil {
			return err
		}
		p.App = &v
	}
	if v := r.Optional("weight", ""); v != "" {
		w, err := request.Weight(v)
		if err != nil {
			return err
		}
		if err := request.CheckWeight(w); err != nil {
			return err
		}
		p.Weight = &w
	}
	if v := r.Optional("healthy", ""); v != "" {
		healthy := request.IsTrue(v)
		p.Healthy = &healthy
	}
	if v := r.Either("enabled", "enable", ""); v != "" {
		enabled := request.IsTrue(v)
		p.Enabled = &enabled
	}
	return nil
}

// CheckTarget validates the key of a command that makes nothing.
func CheckTarget(key registry.ServiceKey, a registry.Address) error {
	if err := registry.ValidateServiceKey(key); err != nil {
		return err
	}
	if err := CheckCluster(a.Cluster); err != nil {
		return err
	}
	return registry.ValidateIP(a.IP)
}
