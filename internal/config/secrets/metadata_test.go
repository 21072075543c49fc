package secrets

import (
	"encoding/json"
	"os"
	"testing"
)

func TestMaskMetadata_MasksCredentialsOnly(t *testing.T) {
	data, err := os.ReadFile("testdata/metadata.json")
	if err != nil {
		t.Fatal(err)
	}
	var entries []struct {
		Key, Value string
		Secret     bool
	}
	if err := json.Unmarshal(data, &entries); err != nil || len(entries) == 0 {
		t.Fatalf("%d entries: %v", len(entries), err)
	}
	for _, e := range entries {
		original := map[string]string{e.Key: e.Value}
		masked, found := MaskMetadata(original)
		if found != e.Secret || (masked[e.Key] == Mask) != e.Secret || original[e.Key] != e.Value {
			t.Errorf("%+v gave %v, and left %v", e, masked, original)
		}
	}
}
