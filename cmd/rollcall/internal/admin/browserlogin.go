package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// browserWait is as long as the cluster keeps a sign-in open.
const browserWait = 10 * time.Minute

// browserLogin signs in through OpenID Connect. The cluster sends the browser on to a port of this machine.
type browserLogin struct {
	session *cli.Session
	cluster *api.Client
	// paste is for a browser on another machine, which cannot reach that port.
	paste bool
}

func (b browserLogin) run(ctx context.Context) (token apiv1.Token, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return token, err
	}
	defer listener.Close()
	var flow apiv1.OIDCFlow
	start := apiv1.OIDCStart{Port: listener.Addr().(*net.TCPAddr).Port}
	if err := b.cluster.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("oidc", "start"), Body: start, Repeatable: true}, &flow); err != nil {
		return token, err
	}
	page, err := url.Parse(flow.URL)
	if err != nil || page.Scheme != "https" && page.Scheme != "http" {
		return token, fmt.Errorf("the cluster names %q as the provider's page, which is no web address", flow.URL)
	}
	state := page.Query().Get("state")
	b.session.Note("Sign in with your browser, at this address (for a password, use --user):")
	b.session.Note("  %s", page)
	var back url.Values
	if b.paste {
		back, err = b.pasted(state)
	} else {
		openBrowser(page.String())
		back, err = awaitBrowser(ctx, listener, state)
	}
	if err != nil {
		return token, err
	} else if back.Has("error") {
		return token, cli.Exitf(cli.ExitDenied, "%s", back.Get("error"))
	}
	finish := apiv1.OIDCFinish{Flow: flow.Flow, Code: back.Get("code"), State: state}
	err = b.cluster.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("oidc", "finish"), Body: finish}, &token)
	return token, refusedLogin(err)
}

// refusedLogin leaves out the usual advice for a 403, which is for those who are logged in.
func refusedLogin(err error) error {
	if api.Status(err) == http.StatusForbidden {
		return cli.Exitf(cli.ExitDenied, "%v", err)
	}
	return err
}

func (b browserLogin) pasted(state string) (url.Values, error) {
	text, err := b.session.Ask("The browser ends at a page of 127.0.0.1 that does not load. Paste its address: ")
	if err != nil {
		return nil, err
	}
	_, query, _ := strings.Cut(strings.TrimSpace(text), "?")
	back, err := url.ParseQuery(query)
	if err != nil || back.Get("state") != state || !back.Has("code") && !back.Has("error") {
		return nil, errors.New("that is not the address at which this sign-in ended: log in again")
	}
	return back, nil
}

// awaitBrowser returns the query of the first request that has the state.
func awaitBrowser(ctx context.Context, listener net.Listener, state string) (url.Values, error) {
	returned := make(chan url.Values, 1)
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("state") != state {
			http.Error(w, "This is not the sign-in that rollcall login is waiting for.", http.StatusBadRequest)
			return
		}
		const text = "You can close this page. The terminal shows the result.\n"
		w.Header().Set("Content-Length", fmt.Sprint(len(text)))
		fmt.Fprint(w, text)
		_ = http.NewResponseController(w).Flush() // the server is closed next
		select {
		case returned <- r.URL.Query():
		default:
		}
	})}
	stopped := make(chan struct{})
	go func() { defer close(stopped); _ = server.Serve(listener) }() // it ends only by Close
	defer func() { server.Close(); <-stopped }()
	select {
	case back := <-returned:
		return back, nil
	case <-time.After(browserWait):
		return nil, fmt.Errorf("no browser came back within %s; if it runs on another machine, use --no-browser", browserWait)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// openBrowser may fail: the address has been printed. The browser outlives the command.
func openBrowser(page string) {
	opener := map[string]string{"darwin": "open", "windows": "rundll32 url.dll,FileProtocolHandler"}[runtime.GOOS]
	words := strings.Fields(cmp.Or(strings.TrimSpace(os.Getenv("BROWSER")), opener, "xdg-open"))
	if cmd := exec.Command(words[0], append(words[1:], page)...); cmd.Start() == nil {
		_ = cmd.Process.Release()
	}
}
