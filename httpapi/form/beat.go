package form

import (
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// Codes of a beat's answer.
const (
	BeatOK      = 10200
	BeatUnknown = 20404
)

// ReadBeat makes the beat of a request; nameless is a light one without an address,
// which no instance can answer to.
func ReadBeat(r *request.Context, key registry.ServiceKey, w *Warnings) (beat liveness.Beat, nameless bool, err error) {
	cluster := clusterName(r)
	if cluster == "" {
		cluster = registry.DefaultCluster
	}
	text, _ := r.Params.Get("beat")
	if text = request.JavaTrim(text); text == "" || text == "null" {
		return lightBeat(r, key, cluster)
	}
	spec, err := parseBeat(text, r.Optional("port", ""))
	if err != nil {
		return beat, false, err
	}
	if spec.Cluster == "" {
		spec.Cluster = cluster
	}
	if err := checkBeat(r, key, spec, w); err != nil {
		return beat, false, err
	}
	full := spec
	return liveness.Beat{Key: spec.Address.In(key), Full: &full}, false, nil
}

func lightBeat(r *request.Context, key registry.ServiceKey, cluster string) (beat liveness.Beat, nameless bool, err error) {
	a := registry.Address{Cluster: cluster, IP: r.Optional("ip", "")}
	text := r.Optional("port", "")
	if text != "" {
		if a.Port, err = request.Port(text); err != nil {
			return beat, false, err
		}
	}
	return liveness.Beat{Key: a.In(key)}, a.IP == "" || text == "", nil
}

// parseBeat reads a beat's JSON. Other members, the service name among them, do not
// count. What is not named has a registration's default: Nacos would make it weight 0
// and metadata null. port is the request's own, for a beat without one.
func parseBeat(text, fallbackPort string) (registry.Spec, error) {
	spec := registry.Spec{Ephemeral: true, Enabled: true, Healthy: true, Weight: 1}
	portText := fallbackPort
	var bad error
	_, ok := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		if v.IsNull() {
			return true
		}
		switch key {
		case "port":
			portText, bad = beatScalar(key, v)
		default:
			bad = beatField(&spec, key, v)
		}
		return bad == nil
	})
	switch {
	case bad != nil:
		return spec, bad
	case !ok:
		return spec, request.NotJSON("beat", text, "object")
	case spec.IP == "":
		return spec, request.Missing("ip")
	case portText == "":
		return spec, request.Missing("port")
	}
	n, err := request.Port(portText)
	spec.Port = n
	return spec, err
}

// beatField puts one member of a beat into the spec.
func beatField(spec *registry.Spec, key string, v jsonscan.Value) error {
	if key == "metadata" {
		pairs, ok := objectPairs(v.Raw)
		if !ok {
			return registry.Invalid("beat", v.Raw, "metadata must be an object of texts")
		}
		spec.Metadata = registry.NewMetadata(pairs)
		return nil
	}
	switch key {
	case "ip", "cluster", "weight", "ephemeral":
	default:
		return nil
	}
	text, err := beatScalar(key, v)
	if err != nil {
		return err
	}
	switch key {
	case "ip":
		spec.IP = text
	case "cluster":
		spec.Cluster = text
	case "ephemeral":
		spec.Ephemeral = request.IsTrue(text)
	case "weight":
		spec.Weight, err = request.Weight(text)
	}
	return err
}

func beatScalar(key string, v jsonscan.Value) (string, error) {
	text, ok := v.Scalar()
	if !ok {
		return "", registry.Invalid("beat", v.Raw, key+" must be a text or a number")
	}
	return request.JavaTrim(text), nil
}
