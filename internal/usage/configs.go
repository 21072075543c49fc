package usage

import "github.com/rollcall-io/rollcall/internal/config"

// What a key and a version take beside their texts, in bytes.
const configBytes, versionBytes = 160, 420

// Config is the size of a key with all its versions, 0 for nil.
func Config(c *config.Config) int64 {
	if c == nil {
		return 0
	}
	return configBytes + int64(len(c.Key.Namespace)+len(c.Key.Group)+len(c.Key.DataID)+len(c.Versions)*versionBytes) + allocated(c.Size())
}

// allocated allows for the size classes of the allocator.
func allocated(bytes int) int64 { return int64(bytes + bytes/16) }

// MostOfConfigWrite bounds what a write adds, apart from attributes that it keeps. It is 0 for one
// that only deletes.
func MostOfConfigWrite(w config.Write) (bytes int64) {
	for i := range w.Ops {
		if op := &w.Ops[i]; op.Action == config.Put {
			bytes += configBytes + versionBytes + allocated(op.Size()+len("properties"))
		}
	}
	return bytes
}
