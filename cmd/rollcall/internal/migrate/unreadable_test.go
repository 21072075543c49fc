package migrate

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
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

// refusingOnce is a rollcall that refuses the first change of configurations whose request contains text.
func refusingOnce(text string, status int) interceptor {
	var refused atomic.Bool
	return func(w http.ResponseWriter, r *http.Request) bool {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if !strings.HasSuffix(r.URL.Path, "/configs/changes") || !bytes.Contains(body, []byte(text)) || refused.Swap(true) {
			return false
		}
		w.WriteHeader(status)
		fmt.Fprint(w, `{"code":"refused","message":"not this time"}`)
		return true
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

func TestImport_AMissingGrayContentOfAnEncryptedConfigNeedsThePlugIn(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("cipher-aes-db", "1")
		var history atomic.Value
		history.Store("tag_blue")
		r := ours.shell(t).Exec("import --configs " + sourceURL(theirs.front(withGrayHistory(&history))))
		if !strings.Contains(r.Stdout, "tag_blue; end them in Nacos, or publish them from a client with the encryption plug-in") {
			t.Errorf("%+v, want a remedy other than configs set, which refuses this key", r)
		}
	})
}

func TestImport_AKeyThatFailsTwiceCountsOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1")
		var history atomic.Value
		history.Store("east")
		sh := ours.shell(t)
		t.Setenv(cli.EnvName("addr"), ours.front(refusingOnce(`"dataId":"a"`, http.StatusBadRequest)))
		r := sh.Exec("import --configs " + sourceURL(theirs.front(withGrayHistory(&history))))
		if strings.Count(r.Stdout, "Failed: ") != 2 || !strings.Contains(r.Stderr, "cannot import 1 item:") {
			t.Errorf("%+v, want two causes for one item", r)
		}
	})
}

func TestImport_CountsEachKeyOnceAfterALostRace(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		for _, id := range []string{"gray", "new", "same", "changed", "edited"} {
			theirs.publish(id, "1", "&tenant=first")
		}
		ours.publish("same", "1", "&tenant=first")
		theirs.publish("new", "1", "&tenant=second")
		for _, id := range []string{"first", "second"} {
			theirs.must("POST", "/console/namespaces?customNamespaceId="+id+"&namespaceName="+id)
		}
		var none, east atomic.Value
		none.Store("")
		east.Store("east")
		source := theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			if r.FormValue("dataId") == "gray" {
				return withGrayHistory(&east)(w, r)
			}
			return withGrayHistory(&none)(w, r)
		})
		sh := ours.shell(t)
		lostRace := refusingOnce(`"namespace":"second"`, http.StatusPreconditionFailed)
		t.Setenv(cli.EnvName("addr"), ours.front(func(w http.ResponseWriter, r *http.Request) bool {
			lost := lostRace(w, r)
			if lost { // both were copied in the first pass
				theirs.publish("changed", "2", "&tenant=first")
				ours.publish("edited", "2", "&tenant=first")
			}
			return lost
		}))
		r := sh.Exec("import --configs " + sourceURL(source))
		if want := "4 of 6 configurations: 1 equal, 0 kept, 1 failed"; !strings.Contains(r.Stdout, want) {
			t.Errorf("%+v, want %q", r, want)
		}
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
