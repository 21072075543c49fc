package backups

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
)

const (
	recipientFlag      = "recipient"
	recipientsFileFlag = "recipients-file"
	identityFlag       = "identity"
)

// addRecipientFlags adds the flags that recipientsOf reads. what is the file that they encrypt.
func addRecipientFlags(cmd *cobra.Command, what string) {
	cmd.Flags().StringSliceP(recipientFlag, "r", nil, "encrypt "+what+" to these age public `keys`; repeat it or separate them by commas")
	cmd.Flags().StringP(recipientsFileFlag, "R", "", "encrypt "+what+" to the age public keys in this `file`, one on each line")
}

// recipientsOf returns none without the flags. An empty flag is an error: an unset shell variable
// must not produce a plain backup.
func recipientsOf(s *cli.Session) (agefile.Recipients, error) {
	f := s.Cmd.Flags()
	keys, _ := f.GetStringSlice(recipientFlag) // the getters fail only for unknown flags
	path, _ := f.GetString(recipientsFileFlag)
	if f.Changed(recipientFlag) && len(keys) == 0 || f.Changed(recipientsFileFlag) && path == "" {
		return nil, cli.Usagef("--%s or --%s is empty: name a key, or leave the flag out for a plain backup", recipientFlag, recipientsFileFlag)
	}
	recipients, err := agefile.ReadRecipients("", keys, path)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}
	return recipients, nil
}

func addIdentityFlag(cmd *cobra.Command) {
	cmd.Flags().StringP(identityFlag, "i", "", "`file` with the age private key of an encrypted backup")
}

// decrypt returns the plain backup in f, and for an encrypted one the recipient whose key opened it.
func decrypt(s *cli.Session, name string, f *io.SectionReader) (plain *io.SectionReader, opener agefile.Recipients, err error) {
	path, _ := s.Cmd.Flags().GetString(identityFlag)
	if !agefile.IsEncrypted(f) {
		if path != "" {
			s.Note("%s is not encrypted, so --%s is not used", name, identityFlag)
		}
		return f, nil, nil
	}
	if path == "" {
		return nil, nil, cli.Usagef("%s is encrypted: name the file of its age private key with --%s", name, identityFlag)
	}
	identities, err := agefile.ReadIdentities(path)
	if err != nil {
		return nil, nil, cli.Usagef("--%s: %w", identityFlag, err)
	}
	if plain, opener, err = identities.Decrypt(f); err != nil {
		return nil, nil, fmt.Errorf("decrypt %s with %s: %w", name, path, err)
	}
	return plain, opener, nil
}
