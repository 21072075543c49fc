package api

import (
	"flag"
	"net/http"
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/test/cluster"
)

const documentFile = "../../../docs/openapi.json"

var update = flag.Bool("update", false, "rewrite docs/openapi.json")

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestDocument_CommittedEqualsServed(t *testing.T) {
	served, err := cluster.Start(t, 1, nil).Leader().Call(http.MethodGet, "/api/v1/openapi.json", "")
	if err != nil || served.Status != http.StatusOK {
		t.Fatal(served, err)
	}
	if *update {
		if err := os.WriteFile(documentFile, []byte(served.Body+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if committed, err := os.ReadFile(documentFile); err != nil || string(committed) != served.Body+"\n" {
		t.Fatalf("docs/openapi.json is out of date (%v): go test ./test/integration/api -run TestDocument -update", err)
	}
}
