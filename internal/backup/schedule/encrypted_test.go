//lint:file-ignore SA1019 users have X25519 keys, which age has deprecated

package schedule

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/rollcall-io/rollcall/internal/backup/archive"
)

func TestSchedule_PlainAndEncryptedBackupsAreOneSeries(t *testing.T) {
	id, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	inRig(t, func(r *rig) {
		r.lead(90 * time.Minute)
		r.opts.Recipients = []age.Recipient{id.Recipient()}
		r.lead(time.Hour)
		r.expect(at(1), at(2)+".age")

		file, _ := os.ReadFile(filepath.Join(r.opts.Dir, at(2)+".age"))
		if size := testutil.ToFloat64(r.size); int(size) != len(file) {
			r.t.Errorf("the target was told %v bytes and got %d", size, len(file))
		}
		decrypted, err := age.Decrypt(bytes.NewReader(file), id)
		if err != nil {
			r.t.Fatal(err)
		}
		plain, _ := io.ReadAll(decrypted)
		if _, err := archive.Open(bytes.NewReader(plain), int64(len(plain))); err != nil {
			r.t.Error(err)
		}

		r.opts.Recipients = nil
		r.lead(time.Hour)
		r.expect(at(2)+".age", at(3))
		r.lead(time.Hour)
		r.expect(at(3), at(4))
	})
}
