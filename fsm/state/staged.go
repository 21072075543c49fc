package state

import (
	"fmt"
	"io"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
)

// Staged is the part of a backup that a restore has written to the log: consecutive chunks of one
// restore. Chunks are immutable and only appended, so a copy of the slice is a capture.
type Staged []codec.StagedChunk

// ID names the restore; it is empty when nothing is staged.
func (s Staged) ID() string {
	if len(s) == 0 {
		return ""
	}
	return s[0].ID
}

// Size is the number of staged bytes.
func (s Staged) Size() uint64 {
	if len(s) == 0 {
		return 0
	}
	last := s[len(s)-1]
	return last.Offset + uint64(len(last.Data))
}

// Reader reads the staged bytes.
func (s Staged) Reader() io.Reader {
	parts := make([]io.Reader, len(s))
	for i := range s {
		parts[i] = strings.NewReader(s[i].Data)
	}
	return io.MultiReader(parts...)
}

// Stage appends a copy of a chunk and updates the digest.
func (s *State) Stage(c codec.StagedChunk) {
	s.Staged = append(s.Staged, ownChunk(c))
	s.Sum.Add(HashOf(codec.AppendStagedChunk(nil, c)))
}

// Unstage removes the staged chunks from the state and its digest, and returns them.
func (s *State) Unstage() Staged {
	staged := s.Staged
	var record []byte
	for _, c := range staged {
		record = codec.AppendStagedChunk(record[:0], c)
		s.Sum.Sub(HashOf(record))
	}
	s.Staged = nil
	return staged
}

func ownChunk(c codec.StagedChunk) codec.StagedChunk {
	c.ID, c.Data = strings.Clone(c.ID), strings.Clone(c.Data)
	return c
}

// stagedChunk takes a staged chunk from a snapshot.
func (b *builder) stagedChunk(c codec.StagedChunk) error {
	staged := b.state.Staged
	if c.ID == "" || c.Data == "" || c.Offset != staged.Size() || len(staged) > 0 && c.ID != staged.ID() {
		return fmt.Errorf("chunk at offset %d of restore %q does not continue the staged backup", c.Offset, c.ID)
	}
	b.state.Staged = append(staged, ownChunk(c))
	return nil
}
