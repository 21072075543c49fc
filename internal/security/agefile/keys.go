// Package agefile encrypts and decrypts files in the format of age, and reads the files of its keys.
// No error quotes a key or a line of a key file.
package agefile

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"filippo.io/age"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

const (
	maxKeyFile      = 1 << 20
	identityPrefix  = "AGE-SECRET-KEY-"
	recipientPrefix = "age1"
)

// Recipients are the public keys to which a file is encrypted.
type Recipients []age.Recipient

// Identities are the private keys that may open a file.
type Identities []age.Identity

// ReadRecipients parses the values of the flags --PREFIXrecipient and --PREFIXrecipients-file, and
// checks that a file can be encrypted to all of them. Both may be empty. Errors name the flag.
func ReadRecipients(flagPrefix string, keys []string, path string) (all Recipients, err error) {
	for i, key := range keys {
		r, err := parseRecipient(input.Word(key))
		if err != nil {
			return nil, fmt.Errorf("--%srecipient: value %d %w", flagPrefix, i+1, err)
		}
		all = append(all, r)
	}
	if path != "" {
		listed, err := readKeys(path, parseRecipient)
		if err != nil {
			return nil, fmt.Errorf("--%srecipients-file: %w", flagPrefix, err)
		}
		all = append(all, listed...)
	}
	if err := all.Encrypt(io.Discard, func(io.Writer) error { return nil }); err != nil {
		return nil, fmt.Errorf("--%srecipient, --%[1]srecipients-file: %w", flagPrefix, err)
	}
	return all, nil
}

// ReadIdentities reads a file as age-keygen writes it.
func ReadIdentities(path string) (Identities, error) { return readKeys(path, parseIdentity) }

// readKeys reads one key from each line. A comment runs from # to the end of its line.
func readKeys[K any](path string, parse func(string) (K, error)) (keys []K, err error) {
	if strings.HasPrefix(path, identityPrefix) {
		return nil, errors.New("takes the name of a file, not a key")
	}
	raw, err := input.ReadFile(path, maxKeyFile)
	if err != nil {
		return nil, err
	}
	if hasHeader(raw) || isArmored(raw) {
		return nil, fmt.Errorf("%s is itself encrypted: for a key with a passphrase, pass <(age -d FILE)", path)
	}
	text, err := input.Text(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i, line := range strings.Split(string(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		if line = input.Word(line); line == "" {
			continue
		}
		key, err := parse(line)
		if err != nil {
			return nil, fmt.Errorf("%s: line %d %w", path, i+1, err)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("%s holds no key", path)
	}
	return keys, nil
}

func parseRecipient(text string) (age.Recipient, error) {
	//lint:ignore SA1019 X25519 recipients stay supported
	switch parsed, err := age.ParseRecipients(strings.NewReader(text)); {
	case err == nil && len(parsed) == 1:
		return parsed[0], nil
	case strings.HasPrefix(text, identityPrefix):
		return nil, errors.New("is a private key: give its public key, which age-keygen -y prints")
	case strings.HasPrefix(text, recipientPrefix):
		return nil, errors.New("is not one valid age public key: it is mistyped or incomplete, or needs a plug-in")
	}
	return nil, errors.New("is not an age public key (age1...); SSH keys are not supported")
}

func parseIdentity(text string) (age.Identity, error) {
	switch parsed, err := age.ParseIdentities(strings.NewReader(text)); {
	case err == nil:
		return parsed[0], nil
	case strings.HasPrefix(text, recipientPrefix):
		return nil, errors.New("is a public key: give the file that age-keygen wrote")
	case strings.HasPrefix(text, identityPrefix):
		return nil, errors.New("is not one valid age private key: it is mistyped or incomplete")
	}
	return nil, errors.New("is not an age private key (AGE-SECRET-KEY-...); for SSH keys and plug-ins, pipe the backup through age -d")
}
