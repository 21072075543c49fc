package grpcapi

import (
	"strings"
	"testing"
)

func TestSignedNamespace(t *testing.T) {
	longKey := strings.Repeat("k", 100_000)
	for body, want := range map[string]string{
		` {"namespaceId":"dev"}`: "dev",
		`{"namespaceId":"a","NamespaceID":"d\u0065v","namespaceId":null}`: "dev",
		`{"tools":{"` + longKey + `":{}},"namespaceId":"dev"}`:            "dev",
		`{"tools":{"namespaceId":"dev"}}`:                                 "",
		`{"namespaceId":"dev","tools":x}`:                                 "",
		``:                                                                "",
	} {
		if got := signedNamespace([]byte(body)); got != want {
			t.Errorf("%.60s: %q, want %q", body, got, want)
		}
	}
}
