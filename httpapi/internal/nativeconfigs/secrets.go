package nativeconfigs

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/secrets"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type secretsInput struct{ Body apiv1.SecretsQuery }

// findSecrets lets the console mask a content or a draft by the rules of the command line. It reads nothing that is
// stored, so it needs no permission for a key.
func findSecrets(c *rest.Call, in *secretsInput) (out apiv1.SecretRanges, _ error) {
	text := in.Body.Content
	if len(text) > config.MaxContent {
		return out, rest.Errorf(apiv1.CodeInvalid, "content has %d bytes, more than the limit of %d", len(text), config.MaxContent)
	}
	// Every other byte may be a secret, or a word of the line that is being read.
	const perByte, perByteOfLine = 24, 24
	longest := 0
	for line := range strings.Lines(text) {
		longest = max(longest, len(line))
	}
	if err := c.Request.Reserve(perByte*len(text) + perByteOfLine*longest); err != nil {
		return out, err
	}
	return apiv1.SecretRanges{Ranges: secrets.Ranges(text, in.Body.Groups...)}, nil
}
