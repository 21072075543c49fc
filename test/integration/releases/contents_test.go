package releases

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
)

// answer is a read, and what a node said to it.
type answer struct {
	caller string // a name in facts.Tokens
	target string
	status int
	body   string // JSON, and empty unless the status is 200
}

// ask reads a target from the node at a base URL.
func ask(client *http.Client, base string, tokens map[string]string, caller, target string) (answer, error) {
	a := answer{caller: caller, target: target}
	request, err := http.NewRequest(http.MethodGet, base+target, nil)
	if err != nil {
		return a, err
	}
	request.Header.Set("Authorization", "Bearer "+tokens[caller])
	response, err := client.Do(request)
	if err != nil {
		return a, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	a.status = response.StatusCode
	if a.status == http.StatusOK {
		a.body = strings.TrimSpace(string(body))
	}
	return a, err
}

// answerHead begins the paragraph of an answer in a file of contents. The body follows it.
const answerHead = "%s reads %s -> %d"

// itemPerLine breaks the lines of JSON between the objects of a list.
var itemPerLine = strings.NewReplacer(`},{"`, "},\n {\"", `[{"`, "[\n {\"")

func writeContents(path string, contents []answer) error {
	var paragraphs []string
	for _, a := range contents {
		head := fmt.Sprintf(answerHead, a.caller, a.target, a.status)
		paragraphs = append(paragraphs, strings.TrimSpace(head+"\n"+itemPerLine.Replace(a.body)))
	}
	return os.WriteFile(path, []byte(strings.Join(paragraphs, "\n\n")+"\n"), 0o644)
}

func readContents(path string) ([]answer, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var contents []answer
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		head, body, _ := strings.Cut(paragraph, "\n")
		a := answer{body: body}
		_, err := fmt.Sscanf(head, answerHead, &a.caller, &a.target, &a.status)
		if err != nil {
			return nil, fmt.Errorf("%s: %q: %w", path, head, err)
		}
		contents = append(contents, a)
	}
	return contents, nil
}
