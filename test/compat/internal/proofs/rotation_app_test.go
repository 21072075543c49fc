package proofs

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	rotationGroup = "SHOP"
	// rotationPace is that of each application's calls, and of a consumer's queries for its instance.
	rotationPace = 500 * time.Millisecond
)

var (
	rotationHost    = agent.Host{IP: "127.9.0.1", Port: 80, Weight: 1, Healthy: true, Ephemeral: true}
	rotationRefusal = regexp.MustCompile(`\b40[13]\b|token|unknown user|signature|signing key`)
)

// rotationApp provides one instance, which it registers once, and subscribes to it. Unless its role is "quiet", it also
// lists services and registers another instance in turns.
type rotationApp struct {
	sdk, role string
	client    *agent.Client

	mu    sync.Mutex
	costs rotationCosts
}

type rotationCosts struct {
	calls, failed, refused, missed int
	lastFailed, lastMissed         time.Time
	lastError                      string
}

func (a *rotationApp) name() string { return a.sdk + "." + a.role }

// take returns the costs since the last call.
func (a *rotationApp) take() rotationCosts {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := a.costs
	a.costs = rotationCosts{}
	return c
}

// open starts an application for each SDK, which runs until ctx ends.
func (r *rotationCluster) open(ctx context.Context, t *testing.T, role, servers string) {
	for _, sdk := range rotationSDKs {
		account := agent.Account{User: "shop", Password: password}
		if sdk == rotationAccessKey {
			account = agent.Account{}
		}
		client, err := r.agents[sdk].OpenAs(ctx, role, servers, account)
		must(t, err)
		app := &rotationApp{sdk: sdk, role: role, client: client}
		must(t, client.Once(ctx, "register", rotationGroup, app.name(), rotationHost))
		_, err = client.Subscribe(ctx, rotationGroup, app.name())
		must(t, err)
		must(t, cluster.Poll(time.Minute, app.name()+" is not listed", func() bool { return r.lists(ctx, app) }))
		r.apps = append(r.apps, app)
		if role != "quiet" {
			r.repeat(ctx, func(i int) { app.call(ctx, i) })
		}
		r.repeat(ctx, func(int) { app.recordListed(r.lists(ctx, app)) })
	}
}

// repeat calls do in the background until ctx ends.
func (r *rotationCluster) repeat(ctx context.Context, do func(i int)) {
	r.running.Go(func() {
		ticker := time.NewTicker(rotationPace)
		defer ticker.Stop()
		for i := 0; ctx.Err() == nil; i++ {
			do(i)
			<-ticker.C
		}
	})
}

func (a *rotationApp) call(ctx context.Context, i int) {
	var err error
	if i%2 == 0 {
		_, _, err = a.client.List(ctx, "", rotationGroup, 1, 10)
	} else {
		err = a.client.Once(ctx, "register", rotationGroup, a.name()+".writes", rotationHost)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.costs.calls++
	if err == nil {
		return
	}
	a.costs.failed++
	a.costs.lastFailed = time.Now()
	a.costs.lastError = fmt.Sprintf("%.200q", err)
	if rotationRefusal.MatchString(err.Error()) {
		a.costs.refused++
	}
}

func (a *rotationApp) recordListed(listed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !listed {
		a.costs.missed++
		a.costs.lastMissed = time.Now()
	}
}

// lists asks for the application's instance as a consumer with an API token does.
func (r *rotationCluster) lists(ctx context.Context, app *rotationApp) bool {
	query := "?serviceName=" + rotationGroup + "@@" + app.name() + "&accessToken=" + r.Token
	target := "http://" + r.steady.HTTP + "/nacos/v1/ns/instance/list" + query
	response, err := harness.Send(ctx, http.DefaultClient, http.MethodGet, target, "")
	return err == nil && strings.Contains(response.Body, `"healthy":true`)
}
