package api

import (
	"encoding/json"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestList_AsksForLargerPagesOfALongList(t *testing.T) {
	const total = 25_000
	var requests atomic.Int32
	a, _ := node(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		from, _ := strconv.Atoi(r.FormValue("cursor"))
		limit, _ := strconv.Atoi(r.FormValue("limit"))
		if limit > maxPage {
			t.Errorf("a node refuses the limit %d", limit)
		}
		page := apiv1.Page[int]{Items: make([]int, min(limit, total-from))}
		if from+limit < total {
			page.Next = strconv.Itoa(from + limit)
		}
		json.NewEncoder(w).Encode(page)
	})
	got, err := List[int](t.Context(), connect(t, Config{Addrs: []string{a}}), Path("numbers"), nil)
	if err != nil || len(got) != total || requests.Load() != 4 {
		t.Errorf("%d items in %d requests, want %d in 4: %v", len(got), requests.Load(), total, err)
	}
}

func TestList_KeepsToSmallPagesOnceALargeOneIsRefused(t *testing.T) {
	const total = 5500
	for fits, want := range map[int]struct{ items, refusals int }{pageSize: {total, 1}, pageSize - 1: {0, 1}} {
		var refusals atomic.Int32
		a, _ := node(t, func(w http.ResponseWriter, r *http.Request) {
			from, _ := strconv.Atoi(r.FormValue("cursor"))
			limit, _ := strconv.Atoi(r.FormValue("limit"))
			if limit > fits {
				refusals.Add(1)
				w.WriteHeader(http.StatusRequestEntityTooLarge)
				return
			}
			page := apiv1.Page[int]{Items: make([]int, min(limit, total-from))}
			if from+limit < total {
				page.Next = strconv.Itoa(from + limit)
			}
			json.NewEncoder(w).Encode(page)
		})
		got, err := List[int](t.Context(), connect(t, Config{Addrs: []string{a}}), Path("numbers"), nil)
		if len(got) != want.items || (err != nil) != (want.items == 0) || int(refusals.Load()) != want.refusals {
			t.Errorf("if %d fit: %d items after %d refusals, want %+v: %v", fits, len(got), refusals.Load(), want, err)
		}
	}
}
