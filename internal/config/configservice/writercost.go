package configservice

import "github.com/rollcall-io/rollcall/internal/config"

// What a write takes on the node that proposes it.
const (
	// writeCopies is how often its bytes are copied: into the command, the log, the messages to peers and the state.
	writeCopies = 6
	// perOp is the memory of an operation in lists, in the audit record and as a new version, in bytes.
	perOp = 1500
)

// WritingCost is about the memory that Writer.Write takes.
func WritingCost(w config.Write) int {
	return writeCopies*min(w.Size(), config.MaxWrite) + perOp*len(w.Ops)
}

// WritingEachCost is that of Writer.WriteEach, which writes one log entry at a time.
func WritingEachCost(ops []config.Op) int {
	largest := 0
	for _, piece := range config.Split(ops, config.LoadOf, config.Load{}) {
		largest = max(largest, config.Write{Ops: piece}.Size())
	}
	return writeCopies*largest + perOp*len(ops)
}
