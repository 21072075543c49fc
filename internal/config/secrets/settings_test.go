package secrets

import (
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/longform"
)

var markedSecret = regexp.MustCompile("«.*?»")

func TestMaskLines_ShowsHarmlessSettings(t *testing.T) {
	data, err := os.ReadFile("testdata/settings.txt")
	if err != nil {
		t.Fatal(err)
	}
	for example := range strings.SplitSeq(string(data), "\n====\n") {
		for _, saved := range []*strings.Replacer{
			strings.NewReplacer(),
			strings.NewReplacer("\n", "\r\n"),
			strings.NewReplacer("  ", "\t"),
		} {
			text := saved.Replace(example)
			got := strings.Join(MaskLines(unmark.Replace(text)), "")
			if want := markedSecret.ReplaceAllString(text, Mask); got != want {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		}
	}
}

func TestMaskJSON_ShowsHarmlessSettings(t *testing.T) {
	for _, example := range []string{
		`{"max_tokens":100,"bypassPaths":["/**"],"tokenUrl":"https://a.example.com/oauth/token","token":"«100»"}`,
		`{"args":["--max-tokens","100","--passthrough","true","--token","«100»","--env","«letmein»"]}`,
		`{"command":"llm --max-tokens 100 --bypass-paths=/** --token «100» --bypass «letmein» -e «letmein»"}`,
		`{"credentials":{"tokenizer":"«letmein»"},"env":{"MAX_TOKENS":"«100»"},"tokenUrl":"«https://a.example.com/letmein»"}`,
	} {
		got, _ := MaskJSON(unmark.Replace(example))
		if want := markedSecret.ReplaceAllString(example, Mask); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// randomCredential has 12 to 43 characters, with a digit between letters.
func randomCredential(r *rand.Rand) string {
	const lower = "abcdefghijklmnopqrstuvwxyz0123456789"
	alphabets := []string{"0123456789abcdef", lower, lower + "ABCDEFGHIJKLMNOPQRSTUVWXYZ+/"}
	alphabet := alphabets[r.IntN(len(alphabets))]
	credential := make([]byte, 12+r.IntN(32))
	for i := range credential {
		credential[i] = alphabet[r.IntN(len(alphabet))]
	}
	copy(credential[r.IntN(len(credential)-5):], "a4f7c")
	return string(credential)
}

func TestMaskLines_MasksARandomCredentialUnderAnySuspectKey(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(words string) string {
		all := strings.Split(words, "|")
		return all[r.IntN(len(all))]
	}
	for range longform.Either(600, 3000) {
		credential := randomCredential(r)
		text := strings.NewReplacer(
			"K", pick("bypass|passthrough|tokenizer|passport|token|max-tokens|password|TOKEN_SERVICE"),
			"L", pick("url|paths|ttl|name|header|host|enabled|value|tokens"),
			"V", pick("|/|/a,/|1,|true,|https://|https://a.example.com/|https://a.example.com/token?t=|${A:")+credential,
		).Replace(pick(`K.L: V|K.L=V|K:` + "\n" + `  L: V|K:` + "\n" + `  L:` + "\n" + `  - V|{"K":{"L":"V"}}|<K-L>V</K-L>|# K_L = "V"|K.L: 1 # V`))
		if got := strings.Join(MaskLines(text), ""); strings.Contains(got, credential[len(credential)-8:]) {
			t.Fatalf("%s\nbecame\n%s", text, got)
		}
	}
}

// The console and the audit log apply the same rule to metadata, and it has no exceptions.
func TestInMetadata_DoesNotLookForHarmlessSettings(t *testing.T) {
	for key, value := range map[string]string{"passthrough": "true", "max-tokens": "100"} {
		if !InMetadata(key, value) {
			t.Errorf("%s=%s is shown", key, value)
		}
	}
}
