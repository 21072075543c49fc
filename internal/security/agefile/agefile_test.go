//lint:file-ignore SA1019 users have X25519 keys, which age has deprecated

package agefile

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"filippo.io/age/armor"
)

func ok[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func encrypted(t *testing.T, to Recipients, plain []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	if err := to.Encrypt(&out, func(w io.Writer) error { _, err := w.Write(plain); return err }); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func section(b []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

func fileOf(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// S3 refuses an upload whose announced size is wrong.
func TestSize_IsExactAroundChunks(t *testing.T) {
	classic, hybrid := ok(age.GenerateX25519Identity()), ok(age.GenerateHybridIdentity())
	for _, to := range []Recipients{nil, {classic.Recipient(), classic.Recipient()}, {hybrid.Recipient()}} {
		for _, n := range []int{0, 1, chunkSize - 1, chunkSize, chunkSize + 1, 2 * chunkSize, 2*chunkSize + 1} {
			plain := bytes.Repeat([]byte{'x'}, n)
			file := encrypted(t, to, plain)
			if size := ok(to.Size(int64(n))); size != int64(len(file)) {
				t.Errorf("%d bytes to %d recipients: Size is %d, the file has %d", n, len(to), size, len(file))
			}
			if to == nil {
				continue
			}
			view, opener, err := Identities{hybrid, classic}.Decrypt(section(file))
			if err != nil || !bytes.Equal(ok(io.ReadAll(view)), plain) || len(opener) != 1 {
				t.Errorf("%d bytes do not come back: %v", n, err)
			}
		}
	}
}

func TestDecrypt_TellsAWrongKeyFromDamage(t *testing.T) {
	id := ok(age.GenerateX25519Identity())
	file := encrypted(t, Recipients{id.Recipient()}, make([]byte, 2*chunkSize))
	flipped := bytes.Clone(file)
	flipped[1000] ^= 1
	var armored bytes.Buffer
	w := armor.NewWriter(&armored)
	w.Write(file)
	w.Close()
	passphrase := ok(age.NewScryptRecipient("words"))
	passphrase.SetWorkFactor(1)
	for name, c := range map[string]struct {
		file []byte
		want error
	}{
		"armored":        {armored.Bytes(), nil},
		"armored, cut":   {armored.Bytes()[:5000], ErrDamaged},
		"another key":    {encrypted(t, Recipients{ok(age.GenerateX25519Identity()).Recipient()}, nil), ErrWrongKey},
		"passphrase":     {encrypted(t, Recipients{passphrase}, nil), ErrPassphrase},
		"cut header":     {file[:60], ErrDamaged},
		"cut at a chunk": {file[:len(file)-chunkSize-tagSize], ErrDamaged},
		"cut by a byte":  {file[:len(file)-1], ErrDamaged},
		"appended to":    {append(bytes.Clone(file), '\n'), ErrDamaged},
		"flipped":        {flipped, ErrDamaged},
	} {
		if _, _, err := (Identities{id}).Decrypt(section(c.file)); !errors.Is(err, c.want) || !IsEncrypted(section(c.file)) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestKeyFiles_AsEditorsSaveThem(t *testing.T) {
	id := ok(age.GenerateX25519Identity())
	for name, saved := range map[string]func(string) string{
		"mark and CRLF": func(key string) string { return "\ufeff# created\r\n\r\n" + key + "\r\n" },
		"comments":      func(key string) string { return "  # ops\n\t" + key + "  # Ann" },
		"UTF-16": func(key string) string {
			return "\xff\xfe" + strings.Join(strings.Split(key+"\r\n", ""), "\x00") + "\x00"
		},
	} {
		to := ok(ReadRecipients("", nil, fileOf(t, saved(id.Recipient().String()))))
		if _, _, err := ok(ReadIdentities(fileOf(t, saved(id.String())))).Decrypt(section(encrypted(t, to, nil))); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestKeys_ErrorsNameTheCauseAndNoSecret(t *testing.T) {
	id := ok(age.GenerateX25519Identity())
	public, private := id.Recipient().String(), id.String()
	recipients := func(path string, keys ...string) error { _, err := ReadRecipients("", keys, path); return err }
	identities := func(path string) error { _, err := ReadIdentities(path); return err }
	for want, err := range map[string]error{
		"value 2 is a private key":         recipients("", public, private),
		"line 2 is not one valid":          recipients(fileOf(t, "\n"+public[:40])),
		"SSH keys are not supported":       recipients("", "ssh-ed25519 AAAA"),
		"holds no key":                     recipients(fileOf(t, "# nobody\n"), public),
		"can't mix post-quantum":           recipients("", public, ok(age.GenerateHybridIdentity()).Recipient().String()),
		"line 1 is a public key":           identities(fileOf(t, public)),
		"is not one valid age private key": identities(fileOf(t, private+"X")),
		"not a key":                        identities(private),
		"is itself encrypted":              identities(fileOf(t, string(encrypted(t, Recipients{id.Recipient()}, nil)))),
	} {
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), private[20:40]) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
