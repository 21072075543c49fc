package pastindex

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
)

func TestHistory_TellsWhereTheLogEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h History
		log := h.Watch(raft.NewInmemStore(), 10)
		for _, index := range []uint64{11, 12, 12, 90} { // 12 is overwritten, and 90 follows a snapshot
			time.Sleep(time.Second)
			if err := log.StoreLog(&raft.Log{Index: index}); err != nil {
				t.Fatal(err)
			}
		}
		for seconds, want := range []uint64{90, 12, 11, 11, 10, 0} {
			if got := h.Before(time.Duration(seconds) * time.Second); got != want {
				t.Errorf("%d s ago: %d, want %d", seconds, got, want)
			}
		}
		began := time.Now()
		for i := range uint64(3 * kept) {
			time.Sleep(step)
			h.appending(91+i, 91+i)
		}
		if got := h.Before(time.Since(began)); got < 90 || len(h.samples) > 2*kept {
			t.Errorf("a forgotten moment has index %d, with %d samples", got, len(h.samples))
		}
	})
}

func TestFind_TakesTheLongestLogOfTheShortestMajority(t *testing.T) {
	var h History
	h.Watch(raft.NewInmemStore(), 10)
	members := []raft.Server{
		{ID: member.ServerID("n1", "a")}, {ID: member.ServerID("n2", "a")}, {ID: member.ServerID("n3", "a")},
		{ID: member.ServerID("n4", "a"), Suffrage: raft.Nonvoter},
	}
	for answers, want := range map[[2]string]uint64{{"20", "30"}: 20, {"", "30"}: 30, {"0", "30"}: 30, {"7", "8"}: 8, {"0", ""}: 0} {
		got, found := h.Find(t.Context(), time.Now().Add(time.Second), members[0].ID, members, func(context.Context, string, []byte) map[string][]byte {
			return map[string][]byte{"n2": []byte(answers[0]), "n3": []byte(answers[1]), "n4": []byte("1")}
		})
		if got != want || found != (want != 0) {
			t.Errorf("%q: %d, %t; want %d", answers, got, found, want)
		}
	}
}

func TestFind_WaitsForMembersWhoseConnectionsAreBeingRedialed(t *testing.T) {
	for back, want := range map[time.Duration]uint64{400 * time.Millisecond: 20, time.Second: 0} {
		synctest.Test(t, func(t *testing.T) {
			var h History
			h.Watch(raft.NewInmemStore(), 10)
			members := []raft.Server{{ID: member.ServerID("n1", "a")}, {ID: member.ServerID("n2", "a")}, {ID: member.ServerID("n3", "a")}}
			time.Sleep(time.Second)
			began := time.Now()
			got, _ := h.Find(t.Context(), began, members[0].ID, members, func(_ context.Context, _ string, age []byte) map[string][]byte {
				if string(age) != strconv.FormatInt(int64(time.Since(began)), 10) {
					t.Errorf("after %v the question has the age %s", time.Since(began), age)
				}
				if time.Since(began) < back {
					return nil
				}
				return map[string][]byte{"n2": []byte("20")}
			})
			if got != want || time.Since(began) > askFor {
				t.Errorf("with a member that is back after %v: %d after %v, want %d", back, got, time.Since(began), want)
			}
		})
	}
}
