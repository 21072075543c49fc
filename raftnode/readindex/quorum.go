package readindex

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// hedgeAfter is how long a check waits for the voters that it asked first before it asks all.
const hedgeAfter = 5 * time.Millisecond

// quorum asks as few voters as a majority needs, beginning with those that answered first the last
// time. It is for one goroutine.
type quorum struct {
	timeout time.Duration // of one check
	prompt  []raft.ServerID
}

// ask returns how many voters agree, need at most. It returns after every call of agrees has.
func (q *quorum) ask(ctx context.Context, voters []raft.Server, need int, agrees func(context.Context, raft.Server) bool) int {
	if need == 0 {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, q.timeout)
	defer cancel()
	slices.SortStableFunc(voters, func(a, b raft.Server) int {
		return slices.Index(q.prompt, b.ID) - slices.Index(q.prompt, a.ID)
	})
	q.prompt = q.prompt[:0]
	replies, asked := make(chan reply), 0
	askFirst := func(n int) {
		for ; asked < min(n, len(voters)) && ctx.Err() == nil; asked++ {
			go func(s raft.Server) { replies <- reply{s.ID, agrees(ctx, s)} }(voters[asked])
		}
	}
	askFirst(need)
	hedge := time.NewTimer(hedgeAfter)
	defer hedge.Stop()
	for heard := 0; heard < asked; {
		select {
		case <-hedge.C:
			askFirst(len(voters))
		case r := <-replies:
			if heard++; !r.agrees {
				askFirst(len(voters))
			} else if q.prompt = append(q.prompt, r.from); len(q.prompt) >= need {
				q.prompt = q.prompt[:need]
				cancel()
			}
		}
	}
	return len(q.prompt)
}

type reply struct {
	from   raft.ServerID
	agrees bool
}
