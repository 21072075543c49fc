package configsyntax

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax/snakeyaml"
)

// maxKeys bounds the memory for finding repeated keys. Later keys are still compared with these.
const maxKeys = 50_000

// seenKeys has the offset at which each key of a document first stands.
type seenKeys map[snakeyaml.Path]int

func (s *seenKeys) add(key snakeyaml.Path, offset int) (first int, repeated bool) {
	if *s == nil {
		*s = seenKeys{}
	}
	first, repeated = (*s)[key]
	if !repeated && len(*s) < maxKeys {
		(*s)[key] = offset
	}
	return first, repeated
}

// repeatedKey does not quote the key, since a stray line of a secret reads as one in properties.
func (f *findings) repeatedKey(offset, first int) {
	if !f.takes(offset) {
		return
	}
	line, _ := Position(f.content, first)
	f.warn(offset, fmt.Sprintf("this key is already at line %d, and only its last value counts; remove one", line))
}

// secretKey is narrower than what is masked, which includes token-header and routing-key.
var secretKey = pattern(`(?i)(?:password|passwd|passphrase|pwd|(?:^|[-_.]|require)pass|secret|token|credential|` +
	`(?:^|secret|access|api|app|private|sign|signing|encrypt|encryption|aes|license|master)[-_.]?key|密码|密钥|私钥|口令)s?$`)

func holdsSecret(key string) bool { return secretKey().MatchString(key[max(len(key)-32, 0):]) }
