package archive

import (
	"bytes"
	"testing"
)

func TestWrite_NeedsNoSecondPassUnlessTheStateIsTooLargeToHold(t *testing.T) {
	held, large := backupOf(newest()), backupOf(newest())
	held.capture = nil
	large.held = nil
	if !bytes.Equal(bytesOf(held.Write), bytesOf(large.Write)) {
		t.Error("the second pass writes another file")
	}
	h := holder{limit: 4}
	for range 3 {
		h.Write([]byte("abc"))
	}
	if h.pieces != nil || h.size != 9 {
		t.Errorf("beyond its limit: %+v", h)
	}
}
