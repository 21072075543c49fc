package archive

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
)

// LoadedBytes estimates the memory that the backup's state takes, as the state budget counts it. It
// passes over the file in constant memory.
func (f *File) LoadedBytes() (bytes int64, err error) {
	var last config.Key
	texts := make(map[string]bool) // of the last key
	_, err = eachRecord(f.Snapshot(), func(r record) error {
		decoded, err := r.decode()
		if err != nil {
			return err
		}
		v := decoded.Config
		if v == nil {
			bytes += loadedBytes(&decoded, len(r.bytes))
			return nil
		}
		if v.Key != last || len(texts) > 2*config.MaxHistory { // a key that Apply wrote has fewer
			last, bytes = v.Key, bytes+v.Key.Weight()
			clear(texts)
		}
		md5 := config.MD5(v.Version.Content)
		bytes += v.Version.Weight(texts[md5])
		texts[md5] = true
		return nil
	})
	return bytes, err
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
	case codec.RecordPublication, codec.RecordEvent, codec.RecordMinute:
		return 0 // part of the instances, or of what is left to the runtime
	}
	return usage.MarkBytes + int64(encoded)
}
