package loadgen

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// answerTimeout is above the server's own deadline of a write.
const answerTimeout = 10 * time.Second

// fleet sends the requests of a run's instances.
type fleet struct {
	opts   Options
	client *http.Client
	token  string // of the login, if there was one

	redials redials
}

func newFleet(o Options) *fleet {
	perNode := o.Conns/len(o.Addrs) + 1
	return &fleet{opts: o, client: &http.Client{
		Timeout:   answerTimeout,
		Transport: &http.Transport{MaxIdleConns: 2 * o.Conns, MaxIdleConnsPerHost: 2 * perNode, MaxConnsPerHost: 2 * perNode},
	}}
}

func (f *fleet) close() { f.client.CloseIdleConnections() }

func (f *fleet) service(i int) string {
	return f.opts.Prefix + "-" + strconv.Itoa(i/instancesPerService)
}

// query names instance i.
func (f *fleet) query(i int) string {
	return fmt.Sprintf("serviceName=%s&ip=%s&port=8080&clusterName=DEFAULT", f.service(i), ipOf(i))
}

func ipOf(i int) string { return fmt.Sprintf("10.%d.%d.%d", i>>16&255, i>>8&255, i&255) }

// do sends one request about instance i to a node and checks its answer.
func (f *fleet) do(ctx context.Context, op string, i, node int) error {
	if op == "register" || op == "reregister" {
		// Wait for the answer: an abandoned registration could take effect after the clean-up.
		ctx = context.WithoutCancel(ctx)
	}
	switch op {
	case "register", "reregister":
		return f.expect(ctx, http.MethodPost, node, "/instance?"+f.query(i), "ok")
	case "beat", "live":
		return f.expect(ctx, http.MethodPut, node, "/instance/beat?"+f.query(i), `"code":10200`)
	case "deregister":
		return f.expect(ctx, http.MethodDelete, node, "/instance?"+f.query(i), "ok")
	default:
		return f.expect(ctx, http.MethodGet, node, "/instance/list?healthyOnly=true&serviceName="+f.service(i), `"hosts":[{`)
	}
}

func (f *fleet) expect(ctx context.Context, method string, node int, path, want string) error {
	status, body, _, err := f.call(ctx, method, node, path)
	if err != nil {
		return err
	}
	if status != http.StatusOK || !strings.Contains(body, want) {
		return fmt.Errorf("%s answered %d %.120s", f.opts.Addrs[node%len(f.opts.Addrs)], status, body)
	}
	return nil
}

func (f *fleet) call(ctx context.Context, method string, node int, path string) (int, string, http.Header, error) {
	return f.send(ctx, method, node, "/nacos/v1/ns"+path)
}

func (f *fleet) send(ctx context.Context, method string, node int, path string) (int, string, http.Header, error) {
	return f.sendForm(ctx, method, node, path, "", nil)
}

// sendForm is send with a body, unless form is empty, and further headers.
func (f *fleet) sendForm(ctx context.Context, method string, node int, path, form string, header http.Header) (int, string, http.Header, error) {
	var sent io.Reader
	if form != "" {
		sent = strings.NewReader(form)
	}
	target := "http://" + f.opts.Addrs[node%len(f.opts.Addrs)] + path
	req, err := http.NewRequestWithContext(ctx, method, target, sent)
	if err != nil {
		return 0, "", nil, err
	}
	maps.Copy(req.Header, header)
	if form != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if f.token != "" {
		req.Header.Set("Authorization", "Bearer "+f.token)
	}
	resp, err := f.client.Do(req)
	if err != nil {
		return 0, "", nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body), resp.Header, err
}

// login gets a token, which every node takes, if there is a user.
func (f *fleet) login(ctx context.Context) error {
	if f.opts.User == "" {
		return nil
	}
	form := url.Values{"username": {f.opts.User}, "password": {f.opts.Password}}.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+f.opts.Addrs[0]+"/nacos/v1/auth/login", strings.NewReader(form))
	if err != nil {
		return fmt.Errorf("log in at %s: %w", f.opts.Addrs[0], err)
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := f.client.Do(req)
	if err != nil {
		return fmt.Errorf("log in at %s: %w (is a node running there?)", f.opts.Addrs[0], err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return fmt.Errorf("log in at %s: %w", f.opts.Addrs[0], err)
	}
	if strings.HasPrefix(string(body), apiv1.RequiresTLS) {
		return fmt.Errorf("%w. The password has already been sent unencrypted", requiresTLS(f.opts.Addrs[0]))
	}
	var answer struct{ AccessToken string }
	if err := json.Unmarshal(body, &answer); err != nil || answer.AccessToken == "" {
		return fmt.Errorf("log in at %s as %s: answered %d %.120s", f.opts.Addrs[0], f.opts.User, resp.StatusCode, body)
	}
	f.token = answer.AccessToken
	return nil
}

func requiresTLS(addr string) error {
	return fmt.Errorf("%s requires TLS, but bench speaks only plain text: run it against nodes without --tls-required and --http-tls-required", addr)
}

// ask lists a service at a node. It fails if the node does not respond or refuses the account.
func (f *fleet) ask(ctx context.Context, node int) (int, string, http.Header, error) {
	status, body, header, err := f.call(ctx, http.MethodGet, node, "/instance/list?serviceName="+f.service(0))
	switch {
	case err != nil:
		err = fmt.Errorf("ask %s: %w (is a node running there?)", f.opts.Addrs[node], err)
	case strings.HasPrefix(body, apiv1.RequiresTLS):
		err = requiresTLS(f.opts.Addrs[node])
	case status == http.StatusForbidden:
		err = fmt.Errorf("%s wants an account with the permission for this: name one with --user and put its password into ROLLCALL_PASSWORD", f.opts.Addrs[node])
	}
	return status, body, header, err
}

// reach asks every node. Unlike index, it works with any server that speaks Nacos.
func (f *fleet) reach(ctx context.Context) error {
	for node := range f.opts.Addrs {
		if _, _, _, err := f.ask(ctx, node); err != nil {
			return err
		}
	}
	return nil
}

// index is the highest applied index that any node tells.
func (f *fleet) index(ctx context.Context) (uint64, error) {
	var highest uint64
	for node := range f.opts.Addrs {
		status, body, header, err := f.ask(ctx, node)
		if err != nil {
			return 0, err
		}
		if status != http.StatusOK {
			return 0, fmt.Errorf("%s answered %d %.120s", f.opts.Addrs[node], status, body)
		}
		at, err := strconv.ParseUint(header.Get("X-Rollcall-Index"), 10, 64)
		if err != nil {
			return 0, fmt.Errorf("%s does not tell its index: is it a rollcall node?", f.opts.Addrs[node])
		}
		highest = max(highest, at)
	}
	return highest, nil
}

// missing is how many of the run's instances a node does not show as healthy.
func (f *fleet) missing(ctx context.Context, node int) (int, error) {
	missing := 0
	for first := 0; first < f.opts.Instances; first += instancesPerService {
		healthy, err := f.healthy(ctx, node, f.service(first))
		if err != nil {
			return 0, err
		}
		missing += min(instancesPerService, f.opts.Instances-first) - healthy
	}
	return missing, nil
}

// healthy is how many healthy instances a node lists in a service.
func (f *fleet) healthy(ctx context.Context, node int, service string) (n int, err error) {
	status, body, _, err := f.call(ctx, http.MethodGet, node, "/instance/list?healthyOnly=true&serviceName="+service)
	if err != nil {
		return 0, err
	}
	if status != http.StatusOK {
		if saysUnknown(body, service) {
			return 0, nil
		}
		return 0, fmt.Errorf("list of %s: %s answered %d %.120s", service, f.opts.Addrs[node], status, body)
	}
	var list struct{ Hosts []struct{ Healthy bool } }
	if err := json.Unmarshal([]byte(body), &list); err != nil {
		return 0, fmt.Errorf("list of %s: %w", service, err)
	}
	for _, h := range list.Hosts {
		if h.Healthy {
			n++
		}
	}
	return n, nil
}

// saysUnknown recognizes the error that a server may send in place of an empty list. The status
// does not tell, since a wrong path gets 404 too.
func saysUnknown(body, service string) bool {
	text := strings.ToLower(body)
	return strings.Contains(body, service) && (strings.Contains(text, "not found") || strings.Contains(text, "not exist"))
}

// worstMissing is the highest count of missing over all nodes.
func (f *fleet) worstMissing(ctx context.Context) (worst int, err error) {
	for node := range f.opts.Addrs {
		missing, err := f.missing(ctx, node)
		if err != nil {
			return 0, err
		}
		worst = max(worst, missing)
	}
	return worst, nil
}
