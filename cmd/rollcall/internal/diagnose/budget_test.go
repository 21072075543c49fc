package diagnose

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckBudget_FailsOnlyIfTheMemoryIsTooSmall(t *testing.T) {
	for _, row := range []struct {
		limit, budget, state int64 // in MiB
		want                 finding
	}{
		{100, 30, 30, finding{Result: warned}},
		{100, 30, 31, finding{Result: failed}},
		{100, 1, 2, finding{Result: warned}},
		{100, 0, 50, finding{Result: passed}},
		{100, 0, 61, finding{Result: failed}},
		{100, 500, 61, finding{Result: failed}},
		{0, 0, 61, finding{Result: passed}},
	} {
		got := checkBudget("n1", &apiv1.NodeMemory{LimitBytes: row.limit << 20, BudgetBytes: row.budget << 20, StateBytes: row.state << 20})
		if got.Result != row.want.Result {
			t.Errorf("%+v: got %+v", row, got)
		}
	}
}
