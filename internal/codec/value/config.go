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

func configTexts(k *config.Key, g *config.Gray, v *config.Value) [14]*string {
	return [...]*string{
		&k.Namespace, &k.Group, &k.DataID, &g.Name, &g.Rule, &v.Content, &v.EncryptedDataKey,
		&v.Type, &v.AppName, &v.Desc, &v.Use, &v.Effect, &v.Schema, &v.Tags,
	}
}
