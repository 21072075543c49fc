package releases

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// dataOf returns the rows of storedData that the release knows, for a namespace.
func (r *recorder) dataOf(namespace string) (rows []datum) {
	in := strings.NewReplacer("NS", namespace).Replace
	for _, d := range storedData {
		if d.level <= r.Level {
			rows = append(rows, datum{write: in(d.write), stdin: d.stdin, read: in(d.read), shows: in(d.shows)})
		}
	}
	return rows
}

func (r *recorder) store(namespace string) {
	for _, d := range r.dataOf(namespace) {
		words := strings.Fields(d.write)
		if len(words) == 0 {
			continue
		}
		switch words[0] {
		case http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete:
			r.nacos(d.write)
		case "gRPC":
			r.register(namespace, words[1], words[2])
		case "tokens":
			r.noteToken(r.run(d.write, d.stdin))
		default:
			r.run(d.write, d.stdin)
		}
	}
}

// nacos sends "METHOD ROUTE FORM" to the first node. The route is below /nacos/v1, and the form is not escaped.
func (r *recorder) nacos(line string) (body []byte) {
	parts := strings.SplitN(line, " ", 3)
	form := url.Values{}
	for pair := range strings.SplitSeq(parts[2], "&") {
		name, value, _ := strings.Cut(pair, "=")
		form.Set(name, value)
	}
	request, err := http.NewRequest(parts[0], nodeURL(0)+"/nacos/v1"+parts[1]+"?"+form.Encode(), nil)
	must(r.t, err)
	if parts[1] != "/auth/login" {
		request.Header.Set("Authorization", "Bearer "+r.Tokens["admin"])
	}
	response, err := r.client.Do(request)
	must(r.t, err)
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	must(r.t, err)
	if response.StatusCode != http.StatusOK || string(body) == "false" {
		r.t.Fatalf("%s: %d %s", line, response.StatusCode, body)
	}
	return body
}

// run runs a command of the release as admin.
func (r *recorder) run(line, stdin string) (stdout []byte) {
	var stderr strings.Builder
	cmd := r.command(strings.Fields(line)...)
	cmd.Env = append(cmd.Env, "ROLLCALL_ADDR="+nodeURL(0), "ROLLCALL_TOKEN="+r.Tokens["admin"])
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s%s", line, err, stdout, &stderr)
	}
	return stdout
}

// register keeps its connection until the nodes are killed.
func (r *recorder) register(namespace, service, ip string) {
	client := grpcclient.Open(r.t, nodeAddress(0, grpcPort), nil)
	client.ClientIP = ip
	client.Headers = map[string]string{"accessToken": r.Tokens["admin"]}
	client.SetUp(grpcclient.GoSetup)
	body := grpcclient.InstanceBody(service, "registerInstance", ip, 8080)
	body["namespace"] = namespace
	client.OK("InstanceRequest", body)
}

// read asks the first node for the read of a datum.
func (r *recorder) read(line string) answer {
	caller, target, named := strings.Cut(line, " ")
	if !named {
		caller, target = "admin", line
	}
	a, err := ask(r.client, nodeURL(0), r.Tokens, caller, target)
	must(r.t, err)
	return a
}

func (r *recorder) get(target string, into any) {
	a := r.read(target)
	if a.status != http.StatusOK {
		r.t.Fatalf("%s: %d", target, a.status)
	}
	must(r.t, json.Unmarshal([]byte(a.body), into))
}

var firstPassword = regexp.MustCompile(`shown only this once: (\S+)\n`)

func (r *recorder) becomeAdmin() {
	r.until("the first password", func() bool { return firstPassword.MatchString(r.output()) })
	password := firstPassword.FindStringSubmatch(r.output())[1]
	r.Tokens = map[string]string{}
	r.logIn("admin", password)
}

func (r *recorder) logIn(user, password string) {
	body := r.nacos("POST /auth/login username=" + user + "&password=" + password)
	var login struct{ AccessToken string }
	must(r.t, json.Unmarshal(body, &login))
	r.Tokens[user] = login.AccessToken
}

func (r *recorder) noteToken(created []byte) {
	var token struct{ Name, Secret string }
	must(r.t, json.Unmarshal(created, &token))
	r.Tokens[token.Name] = token.Secret
}
