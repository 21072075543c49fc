package secrets

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// jsonExamples have their secrets in « ».
var jsonExamples = []string{
	`{"securitySchemes":[{"id":"a","type":"apiKey","name":"X-Api-Key","defaultCredential":"«x\"y»"}]}`,
	`{"securitySchemes":{"apiKey":{"type":"apiKey","in":"header"}},"credentials":{"user":"«a»","more":["«b»",true,null]}}`,
	`{"env":{"GITHUB_PAT":"«x»","HOME":"${HOME}","EMPTY":""},"command":"npx a --token «x» --port 1"}`,
	`{"args":["-y","--api-key","«x»","--no-password","--port","1","--token=«x»","Authorization:«Bearer x»"]}`,
	`{"headers":[{"key":"Cookie","value":"«x»"},{"value":"«x»","name":"X-Auth"},"«A: b»"],"path":"/token"}`,
	`{"arguments":[{"name":"--token","value":"«x»"},{"name":"a","default":"«x»","isSecret":true},{"key":"port","value":"1"}]}`,
	`{"toolsMeta":{"get_token":{"url":"https://u:«x»@host/a?key=«x»&b=1","body":"{\"password\":«\"x\"»}","method":"GET"}}}`,
	`{"name":"get_token","description":"Password reset.\ntoken: yours","inputSchema":{"required":["token"],` +
		`"properties":{"token":{"type":"string","minLength":8,"default":"«x»"},"city":{"default":"Oslo","enum":["Secret garden"]}}}}`,
	`{"args":["run","-e","«GITHUB_PAT=x»","--header","«Cookie: x»","image"],"url":"https://«x»@host/a"}`,
	`{"packageArguments":[{"type":"positional","valueHint":"api_key","value":"«x»"},{"value_hint":"city","value":"Oslo"}]}`,
	`{"properties":{"password":"«x»"},"key":"«x»","big":12345678901234567890}`,
	`{"runtimeArguments":[{"type":"named","name":"-e","value":"«REPO_PAT=x»"},{"default":"«X-Auth: x»","name":"--header"},{"name":"--port","value":"1"}]}`,
	`[{"name":"--env","value":"«A={a}»","variables":{"a":{"format":"string","default":"«x»","choices":["«x»"]}}},{"name":"-H","defaultValue":"«x»"}]`,
	`[{"type":"positional","value":"-e"},{"type":"positional","value":"«pat=x»"},{"name":"-H"},{"value":"«A: x»"},{"value":"image"}]`,
	`["--env=«PAT=x y»","-e«pat=x»","-e=«pat=x»","--header=«X-Auth: x y»","-H«X-Auth: x»","-H «A: x»","-experimental","--env-file=a",{"name":"--env=«a=x»"}]`,
	`{"command":"mcp-proxy --headers «Authorization» «'Bearer x'» http://host"}`,
	`{"command":"sh -c 'REPO_PAT=«x» npx a'"}`,
	`["--headers","«X-Auth»","«x»","http://host"]`,
	`{"command":"PAT=«x» docker run -e «a=x» --env=«b=\"x y\"» -H «'A: x y'» --header «A: Bearer x» --token «'x y'» image"}`,
	`{ "a" : [ "\u00e9\ud83d\ude00\n\/é --token «\u0078» b" ,` + "\r\n" + ` {"env" : { "A" : "«x»" } } ] }`,
}

func TestMaskJSON_MasksSecretsOnly(t *testing.T) {
	marked := regexp.MustCompile("«.*?»")
	for _, example := range jsonExamples {
		if got, found := MaskJSON(unmark.Replace(example)); got != marked.ReplaceAllString(example, Mask) || !found {
			t.Errorf("got  %s, %t\nwant %s", got, found, example)
		}
	}
	for _, example := range jsonExamples {
		example = `{"a":` + example + "}\n"
		if got := strings.Join(MaskLines(unmark.Replace(example), "mcp-tools"), ""); got != marked.ReplaceAllString(example, Mask) {
			t.Errorf("a diff has %swant %s", got, example)
		}
	}
	for text, want := range map[string]string{`{"pwd":1234}`: `{"pwd":"•"}`, `{"pwd":"x"`: `"•"`, `{"a":[1,{}]}`: `{"a":[1,{}]}`} {
		if got, found := MaskJSON(text); got != strings.ReplaceAll(want, "•", Mask) || found != (text != want) {
			t.Errorf("%s became %s, %t", text, got, found)
		}
	}
}

func FuzzMaskJSON(f *testing.F) {
	for _, example := range jsonExamples {
		f.Add(unmark.Replace(example))
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, _ := MaskJSON(text); json.Valid([]byte(text)) && !json.Valid([]byte(got)) {
			t.Errorf("%q became %q", text, got)
		}
	})
}
