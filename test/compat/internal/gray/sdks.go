package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// tries is how many configurations each SDK listens to. Each chooses it with a chance of one half.
const tries = 12

// eachSDK makes each SDK the canary of a configuration to which a Java application listens too.
func (s *suite) eachSDK(ctx context.Context, sdks []string) error {
	var dataIDs []string
	for i := range tries {
		name := fmt.Sprint("try-", i)
		dataIDs = append(dataIDs, name)
		if _, err := s.expect(ctx, 0, "alice", "formal;", "configs set COMPAT/"+name+" -f - -n prod"); err != nil {
			return err
		}
	}
	h, err := newHost(ctx, "127.0.10.1", s.Nodes[0])
	if err != nil {
		return err
	}
	defer h.close()
	other := s.plain(ctx, h, s.jvm+" -cp "+s.agentPath+" Agent", dataIDs...)
	defer func() { other.kill() }()
	if err := other.start(); err != nil {
		return err
	}
	var errs []error
	for i, arg := range sdks {
		name, command, _ := strings.Cut(arg, "=")
		if err := s.asCanary(ctx, name, command, fmt.Sprint("127.0.10.", i+2), dataIDs, other); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
			continue
		}
		fmt.Printf("ok    %s alone takes the beta of a share, and is missed once it is killed\n", name)
	}
	return errors.Join(errs...)
}

// asCanary tries the configurations in turn until a share chooses it, since the choice goes by a hash.
func (s *suite) asCanary(ctx context.Context, name, command, ip string, dataIDs []string, other *replica) error {
	h, err := newHost(ctx, ip, s.Nodes[1])
	if err != nil {
		return err
	}
	defer h.close()
	r := s.plain(ctx, h, command, dataIDs...)
	defer func() { r.kill() }()
	if err := r.start(); err != nil {
		return err
	}
	text := "for " + name + ";"
	for _, dataID := range dataIDs {
		key := "COMPAT/" + dataID
		line := "configs set " + key + " -f - -n prod --gray-share 50% --strict --wait"
		if err := s.awaitListeners(ctx, key, 2); err != nil {
			return err
		}
		plan, err := s.expect(ctx, 0, "alice", text, line+" --dry-run -o json")
		if err != nil {
			return err
		}
		if !strings.Contains(plan, `"`+other.ip+`"`) {
			return s.tryOn(ctx, r, other, key, line, text)
		}
	}
	return errors.New("no share chose it")
}

// tryOn checks that only the SDK gets a text, that it counts as a good canary, and as a lost one once it is killed.
func (s *suite) tryOn(ctx context.Context, r, other *replica, key, line, text string) error {
	if _, err := s.expect(ctx, 0, "alice", text, line); err != nil {
		return err
	}
	time.Sleep(pause)
	if !strings.Contains(r.holds(), text) || strings.Contains(other.holds(), text) {
		return fmt.Errorf("it holds %q, and the other application %q", r.holds(), other.holds())
	}
	promote := "configs promote " + key + " -n prod --strict"
	if _, err := s.expect(ctx, 0, "alice", "", promote+" --dry-run", "held by 1 listener"); err != nil {
		return err
	}
	r.kill()
	time.Sleep(pause)
	if _, err := s.expect(ctx, exitStopped, "alice", "", promote, "does not listen any more"); err != nil {
		return err
	}
	_, err := s.expect(ctx, 0, "alice", "", "configs delete "+key+" --gray beta --yes -n prod")
	return err
}
