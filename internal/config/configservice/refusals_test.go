package configservice

import (
	"fmt"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

func TestRefusals_AreBoundedAndKeepOneClientOfEachStoredKey(t *testing.T) {
	var table refusals
	now := time.Now()
	fill := func(group string, stored bool, keys int) {
		for key := range keys {
			for client := range maxRefusedOfKey + 1 {
				table.add(config.NewKey("", group, fmt.Sprint(key)), stored, refusal{address: fmt.Sprint(client), at: now})
			}
		}
	}
	fill("absent", false, 300)
	if table.total != maxRefused/2 {
		t.Errorf("keys that do not exist have %d refusals", table.total)
	}
	fill("stored", true, 300)
	first := table.of(config.NewKey("", "stored", "0"), now)
	last := table.of(config.NewKey("", "stored", "299"), now)
	if len(first) != maxRefusedOfKey || len(last) != 1 || table.total > maxRefused+300 {
		t.Errorf("%d of the first key, %d of the last, %d in all", len(first), len(last), table.total)
	}
	for _, group := range []string{"absent", "stored", "other"} {
		if !table.add(config.NewKey("", group, "0"), group == "stored", refusal{address: "late", at: now, hasCopy: true}) {
			t.Errorf("the only client with a copy of %s has found no room", group)
		}
	}
	for key := range 2 * maxRefusedCopies {
		table.add(config.NewKey("", "copied", fmt.Sprint(key)), false, refusal{address: "a", at: now, hasCopy: true})
	}
	if table.copies != maxRefusedCopies {
		t.Errorf("%d refusals have a copy", table.copies)
	}
	table.sweep(now.Add(comeBack))
	if table.total != 0 || table.copies != 0 || len(table.byKey) != 0 {
		t.Errorf("%d refusals of %d keys have not expired", table.total, len(table.byKey))
	}
}

func TestRefusals_ManyCopiesOfFewKeysHideNoOtherKey(t *testing.T) {
	var table refusals
	now := time.Now()
	for key := range maxRefusedCopies / maxRefusedOfKey {
		for client := range maxRefusedOfKey {
			table.add(config.NewKey("", "shared", fmt.Sprint(key)), false, refusal{address: fmt.Sprint(client), at: now, hasCopy: true})
		}
	}
	if !table.add(config.NewKey("", "own", "db"), false, refusal{address: "late", at: now, hasCopy: true}) {
		t.Error("the only client with a copy has found no room")
	}
}
