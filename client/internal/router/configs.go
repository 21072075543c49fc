package router

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/session"
)

// Configs has the calls of nacosapi.API about configurations. All go over gRPC while it is offered.
type Configs struct {
	HTTP *nacosapi.API
	GRPC *session.Configs
}

// ReadConfig returns a configuration.
func (r Configs) ReadConfig(ctx context.Context, name naming.ConfigName, once bool) (naming.Config, error) {
	config, err := r.GRPC.ReadConfig(ctx, name, once)
	if errors.Is(err, session.ErrNotOffered) {
		return r.HTTP.ReadConfig(ctx, name, once)
	}
	return config, err
}

// WriteConfig publishes or deletes.
func (r Configs) WriteConfig(ctx context.Context, w *naming.ConfigWrite) error {
	err := r.GRPC.WriteConfig(ctx, w)
	if errors.Is(err, session.ErrNotOffered) {
		return r.HTTP.WriteConfig(ctx, w)
	}
	return err
}

// AwaitConfigs waits for changes.
func (r Configs) AwaitConfigs(ctx, wait context.Context, held map[naming.ConfigName]string) ([]naming.Config, error) {
	changed, err := r.GRPC.AwaitConfigs(ctx, wait, held)
	if errors.Is(err, session.ErrNotOffered) {
		return r.HTTP.AwaitConfigs(ctx, wait, held)
	}
	return changed, err
}
