package archive

import "testing"

func TestLoadedBytes_IsCloseToWhatTheLoadedStateCounts(t *testing.T) {
	for i, s := range released() {
		file := must(open(bytesOf(backupOf(s).Write)))
		got, want := must(file.LoadedBytes()), s.SettleUsage().Bytes
		if got < want*3/4 || got > want*5/4 {
			t.Errorf("format %d: estimated as %d bytes, counted as %d", i+1, got, want)
		}
	}
}
