package webhook

import (
	"encoding/base64"
	"errors"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/rollcall-io/rollcall/internal/webhook/render"
)

const keyAdvice = `echo "whsec_$(openssl rand -base64 32)" makes one`

// checkStandardKeys demands the form and the lengths that the specification gives.
func checkStandardKeys(secrets []string) error {
	for _, secret := range secrets {
		key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
		if err != nil || len(key) < 24 || len(key) > 64 {
			return errors.New("each line must be whsec_ and 24 to 64 bytes in base64: " + keyAdvice)
		}
	}
	return nil
}

// fillStandard signs with every key, so that a receiver can change to a new one at any time.
func fillStandard(r *request, m render.Message, secrets []string, now time.Time) {
	r.body = []byte(m.Body)
	var signatures []string
	for _, secret := range secrets {
		// Neither call fails with a key that has passed checkStandardKeys.
		signer, _ := standardwebhooks.NewWebhook(secret)
		signature, _ := signer.Sign(m.ID, now, r.body)
		signatures = append(signatures, signature)
	}
	r.header.Set(standardwebhooks.HeaderWebhookID, m.ID)
	r.header.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	r.header.Set(standardwebhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
}
