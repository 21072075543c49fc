package server

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/server/gather"
)

func (n *Node) mistakesTopic() gather.Topic[mistakes.Question, mistakes.Report] {
	return topicOf(n, "mistakes", func(q mistakes.Question) mistakes.Report {
		var port mistakes.Port
		if n.grpc != nil {
			port = n.grpc.Evidence()
		}
		report := n.mistakes.Report(q, port)
		report.AddAbsent(q, n.configs)
		return report
	})
}

// gatherMistakes waits up to a second for the other members.
func (n *Node) gatherMistakes(ctx context.Context, q mistakes.Question) mistakes.Report {
	reports, unheard := n.mistakesTopic().From(ctx, q, n.otherMembers())
	all := mistakes.Report{Unheard: unheard}
	for _, r := range reports {
		all.Add(r)
	}
	return all
}
