package readindex

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func TestQuorum_AsksNoMoreThanItNeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := quorum{timeout: time.Second}
		for _, round := range []struct {
			name          string
			voters        string // each says yes, no or nothing
			asked, agreed int
			took          time.Duration
		}{
			{"all agree", "yyyy", 2, 2, 0},
			{"one falls silent", "y--y", 4, 2, hedgeAfter},
			{"the silent are not asked first again", "y--y", 2, 2, 0},
			{"a refusal is not waited out", "nyny", 4, 2, 0},
			{"earlier answers do not count", "nnny", 4, 1, 0},
			{"no majority answers", "y---", 4, 1, time.Second},
		} {
			var asked atomic.Int64
			began, voters := time.Now(), []raft.Server{{ID: "0"}, {ID: "1"}, {ID: "2"}, {ID: "3"}}
			agreed := q.ask(t.Context(), voters, 2, func(ctx context.Context, s raft.Server) bool {
				asked.Add(1)
				says := round.voters[s.ID[0]-'0']
				if says == '-' {
					<-ctx.Done()
				}
				return says == 'y'
			})
			if int(asked.Load()) != round.asked || agreed != round.agreed || time.Since(began) != round.took {
				t.Errorf("%s: asked %d, %d agreed, in %v", round.name, asked.Load(), agreed, time.Since(began))
			}
		}
	})
}
