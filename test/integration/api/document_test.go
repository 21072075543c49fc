package api

import (
	"flag"
	"net/http"
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const documentFile = "../../../docs/openapi.json"

var update = flag.Bool("update", false, "rewrite docs/openapi.json")

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestDocument_CommittedEqualsServed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		served, err := cluster.Start(t, 1, nil).Leader().Call(http.MethodGet, "/api/v1/openapi.json", "")
		if err != nil || served.Status != http.StatusOK {
			t.Fatal(served, err)
		}
		if *update {
			if err := os.WriteFile(documentFile, []byte(served.Body+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		committed, err := os.ReadFile(documentFile)
		if err != nil {
			t.Fatal(err)
		}
		if string(committed) != served.Body+"\n" {
			t.Fatal("docs/openapi.json is out of date. Run `scripts/test.sh ./test/integration/api -run TestDocument -update`, and check it with `git diff`.")
		}
	})
}

func TestDocument_IsValidOpenAPI(t *testing.T) {
	if err := document().Validate(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestValidator_RejectsWrongAnswers(t *testing.T) {
	header := http.Header{"Content-Type": {"application/json"}}
	for body, status := range map[string]int{
		`{"items":null,"total":0}`: 200, `{"items":[]}`: 200, `{"items":[],"total":0,"extra":1}`: 200,
		`{"items":[{}],"total":1}`: 200, `{"items":[],"total":0}`: 201, `{"message":"no"}`: 400,
	} {
		if conforms("GET", "/services", cluster.Answer{Status: status, Body: body, Header: header}) == nil {
			t.Errorf("%d %s passed", status, body)
		}
	}
}
