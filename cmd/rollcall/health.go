package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/input"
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
			if !cmd.Flags().Changed("addr") {
				addr = envOr("ROLLCALL_ADDR", addr)
			}
			var failures []error
			nodes := nodesIn(addr)
			for _, node := range nodes {
				answer, err := askReady(cmd.Context(), node)
				if len(nodes) > 1 {
					answer = node + ": " + answer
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
	return cmd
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
			nodes[i] = base
		}
	}
	return nodes
}

func askReady(ctx context.Context, addr string) (answer string, err error) {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	if !strings.Contains(addr, "://") {
		addr = "http://" + addr
	}
	for _, root := range api.Roots(strings.TrimRight(addr, "/")) {
		if answer, err = askRoot(ctx, root); !errors.Is(err, errNoNode) {
			break
		}
	}
	return answer, err
}

var errNoNode = errors.New("is it a rollcall node?")

func askRoot(ctx context.Context, addr string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, addr+"/readyz", nil)
	if err != nil {
		return "", cli.Usagef("--addr %q: %w", addr, err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", fmt.Errorf("ask %s: %w (is the node running there?)", addr, err)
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
		return "", fmt.Errorf("%s is not ready (%d): %s", addr, resp.StatusCode, text)
	default:
		return "", fmt.Errorf("%s answered %d to /readyz: %w", addr, resp.StatusCode, errNoNode)
	}
}
