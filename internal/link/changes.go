package link

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

const (
	// Hold is how long a source without changes delays its response.
	Hold = 2 * time.Second
	// silence ends a response that has stalled. It also bounds how long the end of a partition goes unnoticed.
	silence = 2 * Hold
	// maxItem is more than the largest instance takes as JSON.
	maxItem = 1 << 20
)

// Position is a state of a source. The zero value asks for all its instances.
type Position struct {
	Cluster string
	Index   uint64
}

// Changes is a response that is being read. Close it.
type Changes struct {
	apiv1.LinkHead
	call     call
	ctx      context.Context
	cancel   context.CancelCauseFunc
	watchdog *time.Timer
	body     io.ReadCloser
	limited  io.LimitedReader
	decoder  *json.Decoder
}

// Changes asks for what a namespace has changed since a position. The response has all that was acknowledged before the call.
func (p *Peer) Changes(ctx context.Context, namespace, ownCluster string, since Position) (*Changes, error) {
	c := &Changes{call: p.next()}
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	c.watchdog = time.AfterFunc(silence, func() { c.cancel(context.DeadlineExceeded) })
	query := url.Values{
		"link": {p.Name}, "namespace": {namespace}, "caller": {ownCluster}, "cluster": {since.Cluster}, "index": {strconv.FormatUint(since.Index, 10)},
	}
	if err := c.open("/link/changes?" + query.Encode()); err != nil {
		defer c.Close()
		return nil, c.call.failed(c.ctx, err)
	}
	return c, nil
}

func (c *Changes) open(target string) (err error) {
	connected := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { c.watchdog.Reset(silence) }}
	c.body, err = c.call.send(httptrace.WithClientTrace(c.ctx, connected), c.call.polls, target, nil)
	if err != nil {
		return err
	}
	c.limited = io.LimitedReader{R: watched{c}, N: maxItem}
	c.decoder = json.NewDecoder(&c.limited)
	if _, err := c.decoder.Token(); err != nil {
		return err
	}
	var first apiv1.LinkChange
	if err := c.decoder.Decode(&first); err != nil {
		return err
	}
	if h := first.Head; h == nil || h.Cluster == "" || len(h.Cluster) > mirror.MaxText || !registry.Plain(h.Cluster) {
		return &Failure{Problem: "the response does not name its cluster"}
	}
	c.LinkHead = *first.Head
	return nil
}

// watched runs the watchdog only while it waits for bytes, since the reader also waits for its own commits.
type watched struct{ *Changes }

func (w watched) Read(b []byte) (int, error) {
	w.watchdog.Reset(silence)
	defer w.watchdog.Stop()
	n, err := w.body.Read(b)
	if errors.Is(err, io.EOF) { // the decoder wants more only before the closing bracket, and would report a syntax error
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// Next returns io.EOF after the last item of a whole response.
func (c *Changes) Next() (item apiv1.LinkChange, err error) {
	c.limited.N = maxItem
	if c.decoder.More() {
		err = c.decoder.Decode(&item)
	} else if _, err = c.decoder.Token(); err == nil {
		_, _ = io.Copy(io.Discard, &c.limited) // only so that the connection can be used again
		return item, io.EOF
	}
	if err != nil {
		return item, c.call.failed(c.ctx, err)
	}
	return item, nil
}

// Close ends the request.
func (c *Changes) Close() {
	c.watchdog.Stop()
	if c.body != nil {
		c.body.Close()
	}
	c.cancel(nil)
}

// ChangeOf describes an instance as its consumers get it, or with nil its removal.
func ChangeOf(k registry.InstanceKey, in *registry.Instance) apiv1.LinkChange {
	c := apiv1.LinkChange{Service: k.Service.Grouped, Cluster: k.Cluster, IP: k.IP, Port: k.Port, Removed: in == nil}
	if in == nil {
		return c
	}
	c.Disabled, c.Unhealthy, c.Weight, c.App = !in.Enabled, !in.Healthy, in.Weight, in.App
	if in.InstanceID != "" || in.SnowflakeID != 0 {
		c.InstanceID = in.ID(k.Service)
	}
	c.Metadata = make(map[string]string, len(in.Metadata))
	for _, p := range in.Metadata {
		c.Metadata[p.Key] = p.Value
	}
	return c
}

// SpecOf is the inverse of ChangeOf, for a persistent instance.
func SpecOf(c *apiv1.LinkChange) registry.Spec {
	pairs := make([]registry.Pair, 0, len(c.Metadata))
	for key, value := range c.Metadata {
		pairs = append(pairs, registry.Pair{Key: key, Value: value})
	}
	return registry.Spec{
		Address: registry.Address{Cluster: c.Cluster, IP: c.IP, Port: c.Port}, Enabled: !c.Disabled, Healthy: !c.Unhealthy,
		Weight: registry.ClampWeight(c.Weight), App: c.App, InstanceID: c.InstanceID, Metadata: registry.NewMetadata(pairs),
	}
}
