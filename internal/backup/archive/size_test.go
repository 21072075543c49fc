package archive

import (
	"bytes"
	"testing"
)

func TestScale_IsCloseToWhatTheLoadedStateCounts(t *testing.T) {
	for i, s := range released() {
		file := bytesOf(backupOf(s).Write)
		var scale Scale
		must(Open(bytes.NewReader(file), int64(len(file)), scale.Add))
		got, want := scale.Bytes, s.SettleUsage().Bytes
		if got < want*3/4 || got > want*5/4 {
			t.Errorf("format %d: estimated as %d bytes, counted as %d", i+1, got, want)
		}
	}
}
