package form

import (
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// ParseMetadata reads a metadata parameter in one of its two forms: a JSON object of
// scalars, of which numbers and booleans count as their source text and nulls as absent,
// or `k=v,k2=v2`. Blank text and JSON's null are no metadata. Text after a complete
// object is ignored and of a repeated key the last value wins, as in Nacos.
func ParseMetadata(text string) (registry.Metadata, error) {
	trimmed := request.JavaTrim(text)
	if trimmed == "" || trimmed == "null" {
		return nil, nil
	}
	if pairs, ok := objectPairs(trimmed); ok {
		return registry.NewMetadata(pairs), nil
	}
	pairs, ok := listPairs(text)
	if !ok {
		return nil, request.Raised(http.StatusBadRequest, "metadata format incorrect:"+request.Shorten(text))
	}
	return registry.NewMetadata(pairs), nil
}

// objectPairs are the members of a JSON object whose values are scalars or null.
func objectPairs(text string) (pairs []registry.Pair, ok bool) {
	_, ok = jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		if v.IsNull() {
			return true
		}
		value, scalar := v.Scalar()
		pairs = append(pairs, registry.Pair{Key: key, Value: value})
		return scalar
	})
	return pairs, ok
}

// listPairs reads `k=v,k2=v2` by the rules of Java's split: empty parts at the end do
// not count, so `a=1,` is one pair and `a=` is none; nothing is trimmed.
func listPairs(text string) (pairs []registry.Pair, ok bool) {
	for _, part := range javaSplit(text, ",") {
		kv := javaSplit(part, "=")
		if len(kv) != 2 {
			return nil, false
		}
		pairs = append(pairs, registry.Pair{Key: kv[0], Value: kv[1]})
	}
	return pairs, true
}

func javaSplit(s, sep string) []string {
	parts := strings.Split(s, sep)
	for len(parts) > 0 && parts[len(parts)-1] == "" {
		parts = parts[:len(parts)-1]
	}
	return parts
}
