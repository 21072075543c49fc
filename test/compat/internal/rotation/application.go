package main

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

const (
	group = "SHOP"
	quiet = "quiet"
	// pace is that of each application's calls, and of the looks at its instance.
	pace = 500 * time.Millisecond
)

var (
	host    = agent.Host{IP: "127.9.0.1", Port: 80, Weight: 1, Healthy: true, Ephemeral: true}
	refusal = regexp.MustCompile(`\b40[13]\b|token|unknown user|signature|signing key`)
)

// application provides one instance, which it registers once, and subscribes to it. Unless it is quiet, it also lists services and registers another in turns.
type application struct {
	kind, role string
	client     *agent.Client

	mu    sync.Mutex
	costs costs
}

type costs struct {
	calls, failed, refused, missed int
	lastFailed, lastMissed         time.Time
	cause                          string // of the last failure
}

func (a *application) name() string { return a.kind + "." + a.role }

// take returns the costs since the last call.
func (a *application) take() costs {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := a.costs
	a.costs = costs{}
	return c
}

// open starts an application for each SDK, which runs until ctx ends.
func (t *trial) open(ctx context.Context, role, servers string) error {
	for _, kind := range t.kinds {
		app := &application{kind: kind, role: role}
		as := agent.Account{User: "shop", Password: password}
		if kind == accessKey {
			as = agent.Account{}
		}
		t.agents[kind].AwaitConnection = true
		client, err := t.agents[kind].OpenAs(ctx, role, servers, as)
		if err == nil {
			err = client.Once(ctx, "register", group, app.name(), host)
		}
		if err == nil {
			_, err = client.Subscribe(ctx, group, app.name())
		}
		if err == nil {
			err = cluster.Poll(time.Minute, "its instance is not listed", func() bool { return t.lists(ctx, app) })
		}
		if err != nil {
			return fmt.Errorf("%s: %w", app.name(), err)
		}
		app.client = client
		t.apps = append(t.apps, app)
		if role != quiet {
			t.running.Go(func() { repeat(ctx, func(i int) { app.call(ctx, i) }) })
		}
		t.running.Go(func() { repeat(ctx, func(int) { app.looked(t.lists(ctx, app)) }) })
	}
	return nil
}

func repeat(ctx context.Context, step func(i int)) {
	ticker := time.NewTicker(pace)
	defer ticker.Stop()
	for i := 0; ctx.Err() == nil; i++ {
		step(i)
		<-ticker.C
	}
}

func (a *application) call(ctx context.Context, i int) {
	var err error
	if i%2 == 0 {
		_, _, err = a.client.List(ctx, "", group, 1, 10)
	} else {
		err = a.client.Once(ctx, "register", group, a.name()+".writes", host)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.costs.calls++
	if err == nil {
		return
	}
	a.costs.failed++
	a.costs.lastFailed = time.Now()
	a.costs.cause = fmt.Sprintf("%.200q", err)
	if refusal.MatchString(err.Error()) {
		a.costs.refused++
	}
}

func (a *application) looked(listed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !listed {
		a.costs.missed++
		a.costs.lastMissed = time.Now()
	}
}

// lists asks as a consumer with an API token does.
func (t *trial) lists(ctx context.Context, app *application) bool {
	target := "http://" + t.steady.HTTP + "/nacos/v1/ns/instance/list?serviceName=" + group + "@@" + app.name() + "&accessToken=" + t.Token
	r, err := harness.Send(ctx, http.DefaultClient, http.MethodGet, target, "")
	return err == nil && strings.Contains(r.Body, `"healthy":true`)
}
