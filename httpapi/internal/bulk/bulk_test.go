package bulk

import (
	"io"
	"testing"
)

type turnCounter struct{ most int }

func (c *turnCounter) Write(b []byte) (int, error) {
	c.most = max(c.most, len(turns))
	return len(b), nil
}

func TestWriter_HoldsATurnOnlyBetweenLongWrites(t *testing.T) {
	client := &turnCounter{}
	w := &Writer{To: client}
	if _, _ = io.WriteString(w, "short"); len(turns) != 0 {
		t.Error("short work took a turn")
	}
	for range 3 {
		if _, _ = w.Write(make([]byte, slice)); len(turns) != 1 {
			t.Errorf("long work holds %d turns", len(turns))
		}
	}
	if w.Pause(); client.most != 0 || len(turns) != 0 {
		t.Errorf("%d turns were held during a write, and %d at the end", client.most, len(turns))
	}
}
