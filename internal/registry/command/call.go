package command

import "slices"

// Call is where the log stood when a deregistration reached a node. Of an edit or an override, the deregistration ends
// only what was set up to there, however late it is committed, repeated or completed. The zero Call stands for the
// command's own entry.
type Call struct {
	Index uint64
	// AtLeast says that Index is what the node had applied, so the log may have been longer. If that matters, because
	// a withdrawn key has a value from after Index, the command is refused with ErrGuardFailed. The node then finds
	// the exact index and sends the command again.
	AtLeast bool
}

func hasCall(c SessionPublish) bool { return c.Call != Call{} }

// beforeCalls is c without the fields of LevelCalls.
func beforeCalls(c Command) Command {
	switch c := c.(type) {
	case Deregister:
		c.Call = Call{}
		return c
	case SessionPublish:
		c.Call = Call{}
		return c
	case PublishBatch:
		c.Publishes = slices.Clone(c.Publishes)
		for i := range c.Publishes {
			c.Publishes[i].Call = Call{}
		}
		return c
	case OverrideSet:
		return OverrideSet{Override: c.Override}
	}
	return c
}
