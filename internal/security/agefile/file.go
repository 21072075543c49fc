package agefile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"
	"filippo.io/age/armor"
)

// Extension ends the name of an encrypted file.
const Extension = ".age"

const (
	intro = "age-encryption.org/"
	// The format splits the plain text into chunks, each with a tag.
	chunkSize, tagSize = 64 << 10, 16
)

// Errors of Decrypt.
var (
	ErrWrongKey   = errors.New("none of the keys opens it: it was encrypted to other recipients, or its header is damaged")
	ErrPassphrase = errors.New("it is encrypted with a passphrase: pipe it through age -d")
	ErrDamaged    = errors.New("the encrypted file is damaged or incomplete")
)

// Encrypt writes to w what write writes, encrypted. Without recipients it stays as it is.
func (r Recipients) Encrypt(w io.Writer, write func(io.Writer) error) error {
	if len(r) == 0 {
		return write(w)
	}
	plain, err := age.Encrypt(w, r...)
	if err != nil {
		return err
	}
	if err := write(plain); err != nil {
		return err // without the last chunk, so that nobody takes the part for the whole
	}
	return plain.Close()
}

// Size is how many bytes Encrypt writes for plain bytes. It holds for the recipients of
// ReadRecipients, whose headers have a fixed length.
func (r Recipients) Size(plain int64) (int64, error) {
	if len(r) == 0 {
		return plain, nil
	}
	var empty bytes.Buffer
	err := r.Encrypt(&empty, func(io.Writer) error { return nil })
	return int64(empty.Len()) + plain + max(plain-1, 0)/chunkSize*tagSize, err
}

func hasHeader(head []byte) bool { return bytes.HasPrefix(head, []byte(intro)) }
func isArmored(head []byte) bool { return bytes.HasPrefix(head, []byte(armor.Header)) }

func headOf(f io.ReaderAt) []byte {
	head := make([]byte, len(armor.Header))
	n, _ := f.ReadAt(head, 0) // whoever reads the file next meets the error again
	return head[:n]
}

// IsEncrypted reports whether a file begins like an age file, binary or armored.
func IsEncrypted(f io.ReaderAt) bool {
	head := headOf(f)
	return hasHeader(head) || isArmored(head)
}

// Decrypt authenticates a whole file and returns a view of its plain text, which decrypts as it is
// read, and the recipient of the identity that opened it. Only an armored file is held in memory.
func (ids Identities) Decrypt(f *io.SectionReader) (plain *io.SectionReader, opener Recipients, err error) {
	if isArmored(headOf(f)) {
		binary, err := io.ReadAll(armor.NewReader(io.NewSectionReader(f, 0, f.Size())))
		if err != nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		f = io.NewSectionReader(bytes.NewReader(binary), 0, int64(len(binary)))
	}
	for _, id := range ids {
		view, size, err := age.DecryptReaderAt(f, f.Size(), id)
		if other, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
			if slices.Contains(other.StanzaTypes, "scrypt") {
				return nil, nil, ErrPassphrase
			}
			continue
		}
		if err == nil {
			_, err = io.Copy(io.Discard, io.NewSectionReader(view, 0, size))
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%w: %.200s", ErrDamaged, err)
		}
		opener, err = recipientOf(id)
		return io.NewSectionReader(view, 0, size), opener, err
	}
	return nil, nil, ErrWrongKey
}

func recipientOf(id age.Identity) (Recipients, error) {
	switch id := id.(type) {
	case *age.X25519Identity:
		return Recipients{id.Recipient()}, nil
	case *age.HybridIdentity:
		return Recipients{id.Recipient()}, nil
	}
	return nil, fmt.Errorf("an identity of type %T has no known recipient", id)
}
