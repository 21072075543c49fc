package agent

import (
	"context"
	"fmt"
)

// DubboConsumer is a Dubbo application within the Java agent that was built beside the Dubbo example.
type DubboConsumer struct {
	agent *Agent
	name  string
}

// ProvideDubbo starts a Dubbo provider that registers only its application. It blocks until that has started.
func (a *Agent) ProvideDubbo(ctx context.Context, name, servers string) error {
	_, err := a.call(ctx, Request{Do: "dubbo-provide", Client: name, Servers: servers})
	return err
}

// ConsumeDubbo starts a Dubbo consumer, which fails if it finds no provider.
func (a *Agent) ConsumeDubbo(ctx context.Context, name, servers string) (*DubboConsumer, error) {
	_, err := a.call(ctx, Request{Do: "dubbo-consume", Client: name, Servers: servers})
	return &DubboConsumer{agent: a, name: name}, err
}

// Call calls the provider once.
func (c *DubboConsumer) Call(ctx context.Context) error {
	l, err := c.agent.call(ctx, Request{Do: "dubbo-call", Client: c.name})
	if want := "hello " + c.name; err == nil && l.Content != want {
		return fmt.Errorf("the provider said %q, want %q", l.Content, want)
	}
	return err
}
