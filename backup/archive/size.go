package archive

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/usage"
)

// LoadedBytes estimates the memory that the backup's state takes, as the state budget counts it. It
// passes over the file in constant memory.
func (f *File) LoadedBytes() (bytes int64, err error) {
	var last config.Key
	_, err = eachRecord(f.Snapshot(), func(r record) error {
		decoded, err := r.decode()
		if err != nil {
			return err
		}
		bytes += loadedBytes(&decoded, len(r.bytes))
		if v := decoded.Config; v != nil {
			if v.Key == last { // the key is stored once for all its versions
				bytes -= usage.Config(&config.Config{Key: v.Key})
			}
			last = v.Key
		}
		return nil
	})
	return bytes, err
}

func loadedBytes(r *codec.Record, encoded int) (bytes int64) {
	switch r.Kind {
	case codec.RecordService:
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
	case codec.RecordEdit:
		return usage.Edit(r.Edit)
	case codec.RecordConfigVersion:
		return usage.Config(&config.Config{Key: r.Config.Key, Versions: []*config.Version{&r.Config.Version}})
	case codec.RecordPublication, codec.RecordEvent, codec.RecordMinute:
		return 0 // part of the instances, or of what is left to the runtime
	}
	return usage.MarkBytes + int64(encoded)
}
