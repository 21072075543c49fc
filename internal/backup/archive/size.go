package archive

import (
	"hash/maphash"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
)

// Scale estimates the memory that a backup's state takes, as the state budget counts it: without the timeline. It needs constant memory.
type Scale struct {
	Bytes int64

	last  config.Key
	texts map[uint64]bool // the hashes of the contents of that key
}

var seed = maphash.MakeSeed()

// Add is a Visitor.
func (s *Scale) Add(r *codec.Record, text string) {
	v := r.Config
	if v == nil {
		s.Bytes += loadedBytes(r, len(text))
		return
	}
	if s.texts == nil || v.Key != s.last || len(s.texts) > 2*config.MaxHistory { // a key that Apply wrote has fewer
		s.last, s.texts = v.Key, map[uint64]bool{}
		s.Bytes += v.Key.Weight()
	}
	sum := maphash.String(seed, v.Version.Content)
	s.Bytes += v.Version.Weight(s.texts[sum])
	s.texts[sum] = true
}

func loadedBytes(r *codec.Record, encoded int) (bytes int64) {
	switch r.Kind {
	case codec.RecordService:
		if r.Service.OnlyBorrows() {
			return usage.NewBorrower(r.Service.Key)
		}
		return usage.Service(r.Service)
	case codec.RecordInstance:
		return usage.Instance(&r.Instance.Spec)
	case codec.RecordCovered:
		for i := range r.Claims {
			bytes += usage.Instance(&r.Claims[i].Spec)
		}
		return bytes
	case codec.RecordSession:
		return usage.SessionBytes
	case codec.RecordOverride:
		return usage.Overlay(r.Override.Key, r.Override.Metadata)
	case codec.RecordStandingDrain:
		return r.Standing.Bytes()
	case codec.RecordFallback:
		return r.Fallback.Bytes()
	case codec.RecordEdit:
		return usage.Edit(r.Edit)
	case codec.RecordPublication:
		return 0 // part of the instances
	}
	return usage.MarkBytes + int64(encoded)
}
