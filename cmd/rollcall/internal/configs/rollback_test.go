package configs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

func TestRollback_ASecondOneChangesNothing(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		const rollback = "configs rollback orders.yaml --wait"
		f.startSome(2, java)
		bad := f.set("orders.yaml", "v: bad")
		f.Must(rollback)
		named := fmt.Sprint("rollcall configs rollback DEFAULT_GROUP/orders.yaml ", bad, " -n public")
		f.unchanged(rollback, cli.ExitUsage, "was a rollback", named)
		f.unchanged("configs rollback orders.yaml --draft", cli.ExitUsage, named)
		if err := f.apps["10.0.0.1"].client.Publish(group, "orders.yaml", "v: 1"); err != nil {
			f.T.Fatal(err)
		}
		f.set("orders.yaml --description kept", "v: 1")
		f.unchanged(rollback, cli.ExitUsage, named)
		f.holders("v: 1", 2)

		f.set("orders.yaml", "v: worse")
		f.Must(rollback)
		f.holders("v: 1", 2)
		f.prints(strings.TrimPrefix(named, "rollcall "), 0, "was itself a rollback")
		if again := f.Must(strings.TrimPrefix(named, "rollcall ") + " -o json"); strings.Contains(again, "was itself a rollback") {
			f.T.Errorf("a repetition undoes nothing: %s", again)
		}
		f.holders("v: bad", 2)

		f.set("orders.yaml", "v: 3")
		f.Must("configs delete orders.yaml --yes")
		f.Must(rollback)
		f.unchanged(rollback, cli.ExitUsage, "was a rollback")
		f.holders("v: 3", 2)
	})
}
