package main

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// publisher is an operator who writes ever higher versions, one call at a time.
type publisher struct {
	operator
	version      int // the last one that was sent
	last         int // the last one that was acknowledged
	acknowledged int // calls
}

// insist publishes until a call is acknowledged.
func (p *publisher) insist(ctx context.Context, dataID string) error {
	for {
		if err := p.publish(ctx, dataID); err == nil || !sleep(ctx, attemptPause) {
			return err
		}
	}
}

// publish swaps the next version in. A plain write that timed out could be applied after a later one,
// and listeners would be right to go back.
func (p *publisher) publish(ctx context.Context, dataID string) error {
	node := p.nextNode()
	if node == nil {
		return errors.New("no node works")
	}
	address := "http://" + node.HTTP + "/nacos/v1/cs/configs?" + url.Values{"dataId": {dataID}, "group": {agent.ConfigGroup}}.Encode()
	held, err := p.call(ctx, http.MethodGet, address, "") // the text of a 404 will do: a swap creates what is absent
	if err != nil {
		return err
	}
	p.version++
	body, err := p.call(ctx, http.MethodPost, address+"&content="+url.QueryEscape(versions.Content(p.version)), fmt.Sprintf("%x", md5.Sum(held)))
	if err != nil || string(body) != "true" {
		return errors.Join(err, fmt.Errorf("publish at %s: %s", node.ID, body))
	}
	p.last = p.version
	p.acknowledged++
	return nil
}

func (p *publisher) call(ctx context.Context, method, address, casMD5 string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, address, nil)
	if err != nil {
		return nil, err
	}
	req.Close = true
	req.Header.Set("casMd5", casMD5)
	resp, err := p.web.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return io.ReadAll(resp.Body)
}
