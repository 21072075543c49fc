package form

import (
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Targets reads which instances a batch is for; meant is false for none.
func Targets(r *request.Context, batch *command.MetadataBatch) (meant bool, err error) {
	switch r.Optional("consistencyType", "") {
	case "ephemeral":
		batch.Kind = registry.KindEphemeral
		return true, nil
	case "persist":
		batch.Kind = registry.KindPersistent
		return true, nil
	case "":
	default:
		return false, nil
	}
	text := r.Optional("instances", "")
	if text == "" {
		return false, nil
	}
	batch.Targets, err = ParseTargets(text)
	return len(batch.Targets) > 0, err
}

// ParseTargets reads the JSON array of a parameter `instances`.
func ParseTargets(text string) (targets []registry.Target, err error) {
	rest, ok := jsonscan.ReadArray(text, func(v jsonscan.Value) bool {
		var t registry.Target
		if t, err = parseTarget(v); err != nil {
			return false
		}
		targets = append(targets, t)
		return true
	})
	if err != nil {
		return nil, err
	}
	if !ok || jsonscan.SkipSpace(rest) != "" {
		return nil, request.NotJSON("instances", text, "array of objects with ip and port")
	}
	return targets, nil
}

func parseTarget(v jsonscan.Value) (registry.Target, error) {
	t := registry.Target{Ephemeral: true, Address: registry.Address{Cluster: registry.DefaultCluster}}
	var bad error
	_, ok := jsonscan.ReadObject(v.Raw, func(key string, v jsonscan.Value) bool {
		text, scalar := v.Scalar()
		switch {
		case v.IsNull():
		case key == "ip" && scalar:
			t.IP = request.JavaTrim(text)
		case key == "port" && scalar:
			t.Port, bad = request.Port(text)
		case key == "ephemeral" && scalar:
			t.Ephemeral = request.IsTrue(text)
		case key == "clusterName" && scalar:
			if text = request.JavaTrim(text); text != "" {
				t.Cluster = text
			}
		}
		return bad == nil
	})
	if bad == nil && (!ok || t.IP == "") {
		bad = registry.Invalid("instances", v.Raw, "must be an object with ip and port")
	}
	return t, bad
}
