package value

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
)

// WriteConfig writes fields 1 to 14, which an operation and a version of a configuration share.
func WriteConfig(e *wire.Encoder, k config.Key, g config.Gray, v *config.Value) {
	for i, text := range configTexts(&k, &g, v) {
		e.Str(protowire.Number(i+1), *text)
	}
}

// ReadConfig is the inverse of WriteConfig.
func ReadConfig(d *wire.Decoder) (k config.Key, g config.Gray, v config.Value) {
	for i, text := range configTexts(&k, &g, &v) {
		*text = d.Str(protowire.Number(i + 1))
	}
	return k, g, v
}

// WriteCause writes a cause in three fields from first on.
func WriteCause(e *wire.Encoder, first protowire.Number, c config.Cause) {
	e.Uint(first, uint64(c.Kind))
	e.Uint(first+1, c.From)
	e.Str(first+2, c.Gray)
}

// ReadCause is the inverse of WriteCause.
func ReadCause(d *wire.Decoder, first protowire.Number) config.Cause {
	return config.Cause{Kind: config.CauseKind(d.Uint(first, uint64(config.Cloned))), From: d.Uint64(first + 1), Gray: d.Str(first + 2)}
}

func configTexts(k *config.Key, g *config.Gray, v *config.Value) [14]*string {
	return [...]*string{
		&k.Namespace, &k.Group, &k.DataID, &g.Name, &g.Rule, &v.Content, &v.EncryptedDataKey,
		&v.Type, &v.AppName, &v.Desc, &v.Use, &v.Effect, &v.Schema, &v.Tags,
	}
}
