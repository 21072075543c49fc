package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

const healthTimeout = 3 * time.Second

// newHealth is the binary's own probe, for images that have no shell: it succeeds when
// the node's /readyz answers 200.
func newHealth() *cobra.Command {
	var addr string
	cmd := &cobra.Command{
		Use:     "health",
		GroupID: cli.GroupCluster,
		Short:   "Ask a node whether it is ready; exits 1 when it is not",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			nodes, err := nodesToAsk(cmd, addr)
			if err != nil {
				return err
			}
			var failures []error
			for _, node := range nodes {
				base, answer, err := askNode(cmd, node)
				if len(nodes) > 1 {
					answer = base + ": " + answer
				}
				if err == nil {
					_, err = fmt.Fprintln(cmd.OutOrStdout(), answer)
				}
				failures = append(failures, err)
			}
			return errors.Join(failures...)
		},
	}
	cmd.Flags().StringVar(&addr, "addr", "127.0.0.1:8848", "`HOST:PORT` or URL of the node; of several, separated by commas, all must be ready (ROLLCALL_ADDR)")
	cli.AddTrust(cmd)
	return cmd
}

// nodesToAsk takes addresses from a context only if the command line names it: a probe is about
// the node beside it, whatever cluster its user has logged in to.
func nodesToAsk(cmd *cobra.Command, addr string) ([]string, error) {
	switch {
	case cmd.Flags().Changed("addr"):
		return nodesIn(addr), nil
	case !cmd.Flags().Changed("context"):
		return nodesIn(envOr("ROLLCALL_ADDR", addr)), nil
	}
	cfg, err := cli.Trust(cmd, nil)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}
	return cfg.Addrs, nil
}

// nodesIn reads a list as the other commands do, which take one from the same variable. A single address
// stays as it is: without a port it means port 80, on which existing probes may rely.
func nodesIn(text string) []string {
	text, _, _ = strings.Cut(input.Word(text), "#")
	if !strings.Contains(text, ",") || strings.Contains(text, "@") { // a password may hold a comma
		return []string{text}
	}
	nodes := strings.Split(strings.Trim(text, ", "), ",")
	for i := range nodes {
		if base, err := api.BaseURL(nodes[i], false); err == nil { // asking reports a bad one
			if !strings.Contains(nodes[i], "://") {
				base = strings.TrimPrefix(base, "http://") // the certificate settings choose the scheme
			}
			nodes[i] = base
		}
	}
	return nodes
}

// askNode uses the certificate settings of the other commands. Those of the environment and the current
// context may be meant for another port, so a node that they do not reach is asked without them. No
// credentials are sent either way.
func askNode(cmd *cobra.Command, addr string) (base, answer string, err error) {
	ctx, cancel := context.WithTimeout(cmd.Context(), healthTimeout)
	defer cancel()
	plain, named := addr, cli.NamesTrust(cmd)
	if !strings.Contains(addr, "://") {
		plain = "http://" + addr
	}
	client, base, err := secureClient(cmd, addr)
	if err != nil && named {
		return "", "", cli.Usagef("%w", err)
	}
	if client != nil {
		defer client.CloseIdleConnections()
		if answer, err = askReady(ctx, client, base); reached(err) || named {
			return base, answer, err
		}
	}
	answer, plainErr := askReady(ctx, http.DefaultClient, plain)
	if reached(plainErr) {
		return plain, answer, plainErr
	}
	return "", "", errors.Join(err, plainErr)
}

func reached(err error) bool { return err == nil || errors.Is(err, errNotReady) }

// secureClient is nil unless certificate settings apply to addr.
func secureClient(cmd *cobra.Command, addr string) (client *http.Client, base string, err error) {
	cfg, err := cli.Trust(cmd, []string{addr})
	if err != nil || !cfg.Secure() && cfg.KeyFile == "" {
		return nil, "", err
	}
	config, err := cfg.TLS()
	if base = addr; err == nil && !strings.Contains(addr, "://") {
		base, err = api.BaseURL(addr, true)
	}
	if err != nil {
		return nil, "", err
	}
	return &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: config}}, base, nil
}

func askReady(ctx context.Context, client *http.Client, addr string) (answer string, err error) {
	for _, root := range api.Roots(strings.TrimRight(addr, "/")) {
		if answer, err = askRoot(ctx, client, root); !errors.Is(err, errNoNode) {
			break
		}
	}
	return answer, err
}

var (
	errNoNode   = errors.New("is it a rollcall node?")
	errNotReady = errors.New("is not ready")
)

func askRoot(ctx context.Context, client *http.Client, addr string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, addr+"/readyz", nil)
	if err != nil {
		return "", cli.Usagef("--addr %q: %w", addr, err)
	}
	resp, err := client.Do(req)
	if err != nil {
		return "", fmt.Errorf("ask %s: %w (%s)", addr, err, unreachedHint(req.URL))
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if err != nil {
		return "", fmt.Errorf("read the answer of %s: %w", addr, err)
	}
	text := strings.TrimSpace(string(body))
	switch page := strings.HasPrefix(resp.Header.Get("Content-Type"), "text/html"); {
	case resp.StatusCode == http.StatusOK && !page:
		return text, nil
	case resp.StatusCode == http.StatusServiceUnavailable:
		return "", fmt.Errorf("%s %w (%d): %s", addr, errNotReady, resp.StatusCode, text)
	default:
		return "", fmt.Errorf("%s answered %d to /readyz: %w", addr, resp.StatusCode, errNoNode)
	}
}

// unreachedHint points out the one way in which health reads an address unlike the other commands.
func unreachedHint(u *url.URL) string {
	if u.Scheme == "http" && u.Port() == "" {
		return "without a port, health asks port 80; for a node's default port, pass --addr " + net.JoinHostPort(u.Hostname(), "8848")
	}
	return "is the node running there?"
}
