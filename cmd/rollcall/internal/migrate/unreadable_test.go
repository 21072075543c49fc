package migrate

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/memnet"
)

// withGrayHistory is a Nacos 2.5 whose history names the gray contents in names, separated by spaces.
func withGrayHistory(names *atomic.Value) interceptor {
	return func(w http.ResponseWriter, r *http.Request) bool {
		var rows []string
		for name := range strings.FieldsSeq(names.Load().(string)) {
			rows = append(rows, fmt.Sprintf(`{"opType":"I","publishType":"gray","grayName":%q}`, name))
		}
		history := fmt.Sprintf(`{"totalCount":%d,"pageItems":[%s]}`, len(rows), strings.Join(rows, ","))
		return responding("/server/state", http.StatusOK, `{"version":"2.5.1"}`)(w, r) || responding("/cs/history", http.StatusOK, history)(w, r)
	}
}

func TestImport_KeepsATaggedContentThatLeftTheHistory(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "formal")
		theirs.publish("a", "blue", "&tag=blue")
		var history atomic.Value
		history.Store("tag_blue")
		sh, line := ours.shell(t), "import --configs "+sourceURL(theirs.front(withGrayHistory(&history)))
		sh.Must(line)
		ours.awaitContents("formal blue", "a", "a&tag=blue")

		history.Store("")
		sh.Must(line)
		ours.awaitContents("formal blue", "a", "a&tag=blue")
		theirs.publish("a", "bluer", "&tag=blue")
		sh.Must(line)
		ours.awaitContents("formal bluer", "a", "a&tag=blue")
		theirs.must("DELETE", "/cs/configs?group=G&dataId=a&tag=blue")
		sh.Must(line)
		ours.awaitContents("formal -", "a", "a&tag=blue")
	})
}

func TestImport_AGrayContentCopiedByHandStopsNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1")
		var history atomic.Value
		history.Store("east")
		sh, line := ours.shell(t), "import --configs "+sourceURL(theirs.front(withGrayHistory(&history)))
		for _, formal := range []string{"missing", "equal"} {
			r := sh.Exec(line)
			for _, want := range []string{
				"does not hand out these gray contents: east", "rollcall configs set", "0 of 1 configuration: 0 equal, 0 kept, 1 failed",
			} {
				if r.Code != cli.ExitFailure || !strings.Contains(r.Stdout, want) {
					t.Errorf("with the formal content %s: %+v, want a failure and %q", formal, r, want)
				}
			}
		}
		ours.publish("a", "by hand", "&grayName=east&grayRuleExp=zone%3Deast")
		for _, flags := range []string{"", " --overwrite"} {
			theirs.publish("a", "after"+flags)
			sh.Must(line + flags) // fails while rollcall lacks the gray content
			if got := ours.contents("a"); got != "after"+flags {
				t.Errorf("rollcall has %q after import%s", got, flags)
			}
		}
		sh.Must(line)
	})
}

func TestSwitchOff_NoticesAChangeOfAnEncryptedConfig(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		const id = "cipher-aes-db"
		theirs.publish(id, "1")
		var checksum atomic.Value // of the ciphertext; empty once it is deleted
		checksum.Store("first")
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			decrypted := r.FormValue("show") == "all" && checksum.Load() != ""
			if decrypted {
				fmt.Fprintf(w, `{"dataId":%q,"content":"secret","md5":%q}`, id, checksum.Load())
			}
			return decrypted || responding("/configWatchers", http.StatusOK, `{"lisentersGroupkeyStatus":{}}`)(w, r) || asNacos1(w, r)
		})) + fast
		sh := ours.shell(t)
		verdict := func(code int, text string) {
			t.Helper()
			if r := sh.Exec("compare --switch-off " + source); r.Code != code || !strings.Contains(r.Stdout, text) {
				t.Errorf("want exit %d and %q: %+v", code, text, r)
			}
		}
		ours.publish(id, "ciphertext")
		sh.Must("import --configs " + source)
		verdict(0, "Encrypted, so not compared: public/G/"+id)

		checksum.Store("rotated")
		sh.Exec("import --configs " + source)
		verdict(cli.ExitDiffers, "changed in Nacos after it was published to rollcall")
		ours.publish(id, "ciphertext")
		verdict(0, "Safe")

		checksum.Store("")
		theirs.unpublish(id)
		verdict(0, "Safe")
	})
}
