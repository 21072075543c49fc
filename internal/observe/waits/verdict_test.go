package waits

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestDecide_NeedsEveryPartAndPrintsEveryExcuse(t *testing.T) {
	const kinds = 4
	for combination := range kinds * kinds * kinds * kinds {
		var parts [4]Part
		var excuses []string
		wantDone := true
		wantFailure := false
		rest := combination
		for i := range parts {
			text := fmt.Sprint("part ", i)
			switch rest % kinds {
			case 0: // nobody has filled it in
				wantDone = false
			case 1:
				parts[i] = Proved()
			case 2:
				parts[i] = Refuted(text)
				wantDone = false
				wantFailure = true
			case 3:
				parts[i] = Excused(text)
				excuses = append(excuses, text)
			}
			rest /= kinds
		}
		proof := Proof{Change: parts[0], Consumers: parts[1], Members: []Part{Proved(), parts[2]}, Links: []LinkPart{{"west", parts[3]}}}
		got := Decide(proof, apiv1.Rollout{})
		if got.Done != wantDone || (got.Failure != "") != wantFailure || !slices.Equal(got.Warnings, excuses) {
			t.Errorf("%+v gives %+v", proof, got)
		}
	}
}

func TestDecide_TakesNoGapForProof(t *testing.T) {
	for name, proof := range map[string]Proof{
		"nothing":            {},
		"no member":          {Change: Proved(), Consumers: Proved()},
		"an empty excuse":    {Change: Proved(), Consumers: Excused("")},
		"a nameless absence": {Change: Proved(), Consumers: Proved(), Members: []Part{Lost("")}},
	} {
		if Decide(proof, apiv1.Rollout{Done: true}).Done {
			t.Errorf("%s is enough", name)
		}
	}
}

func TestRequire_GrantsNoSuccess(t *testing.T) {
	var out apiv1.Rollout
	Require(&out, Proved())
	Require(&out, Lost("n2"))
	if out.Done || !slices.Equal(out.Lost, []string{"n2"}) {
		t.Errorf("%+v", out)
	}
}
