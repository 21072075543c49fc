package linker

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// A mirror with gaps is compared as a whole again after recopyPause, or recopyFactor times as long as that has taken. So nothing
// is kept of what found no room, which could fill the leader's memory.
const recopyPause, recopyFactor = 5 * time.Second, 10

// pull makes one request, which ends with reading, and commits what differs. A *link.Failure is about the source, any other error about this cluster.
func (k *keeper) pull(ctx, reading context.Context, p *link.Peer) error {
	asked, askedAt := time.Now(), k.opts.Now().UnixMilli()
	if k.record.Gaps != (mirror.Gaps{}) && asked.After(k.recopy) || k.record.Held > 0 && asked.After(k.holdUntil) {
		k.position = link.Position{}
	}
	// A response that trickles must not keep the mirror beyond its TTL. A new leader has time for one copy.
	left := millis(k.record.TTLMs) - asked.Sub(k.contact)
	if k.record.Cluster == "" {
		left = millis(k.record.TTLMs)
	}
	left = max(left, min(k.keptFor(k.namespace), millis(k.record.TTLMs))) // or a large copy could never revive a kept mirror
	reading, cancel := context.WithTimeout(reading, max(left, 2*link.Hold, staleAfter-asked.Sub(k.started)))
	defer cancel()
	changes, err := p.Changes(reading, k.record.Source, k.opts.State.ClusterID(), k.position)
	if err != nil {
		return err
	}
	defer changes.Close()
	k.meet(changes, asked)
	c := comparison{batch: k.newBatch(), full: changes.Full, holds: asked.Before(k.holdUntil)}
	if err := c.read(ctx, changes); err != nil {
		return err
	}

	r := &k.record
	if r.Stale {
		k.log.Info("the mirror is live", "cluster", changes.Cluster)
	}
	if changes.Full {
		r.Gaps, k.recopy = mirror.Gaps{}, time.Now().Add(max(recopyPause, recopyFactor*time.Since(asked)))
	}
	r.Add(c.gaps)
	r.Index, r.Contact, r.TTLMs = changes.Index, askedAt, min(p.MirrorTTL().Milliseconds(), changes.TTLMs)
	if r.Stale || r.Missing+r.Outdated == 0 {
		r.Problem = ""
	}
	r.Stale, r.Problem = false, cmp.Or(c.problem, r.Problem)
	k.contact, k.position, k.failures = asked, link.Position{Cluster: changes.Cluster, Index: changes.Index}, 0
	if k.idle(c.items > 0 || changes.Full) && len(c.services) == 0 {
		k.journal.note(*r)
		return nil
	}
	return c.commit(ctx)
}

// idle reports whether the record can wait for the next heartbeat. Waits need the index of a change even if that changes nothing here.
func (k *keeper) idle(mayHaveChanged bool) bool {
	stored, _ := k.opts.Records.Mirrors().Get(k.namespace)
	due := millis(k.record.Contact-stored.Contact).Abs() >= heartbeat && k.journal.takeHeartbeat() || mayHaveChanged && stored.Index != k.record.Index
	stored.Index, stored.Contact = k.record.Index, k.record.Contact
	return !due && stored == k.record
}

// meet takes the head of a response. A source with another id has been rebuilt, and lacks the instances whose clients have not returned yet.
func (k *keeper) meet(changes *link.Changes, asked time.Time) {
	if changes.Full {
		k.position = link.Position{}
	}
	if k.record.Cluster == changes.Cluster {
		return
	}
	if k.record.Cluster == "" { // if the copy breaks off, its instances are no older than this
		k.contact, k.record.TTLMs = asked, min(k.record.TTLMs, changes.TTLMs)
	} else {
		k.log.Warn("the source is a new cluster, so removals wait for its clients", "cluster", changes.Cluster, "for", millis(changes.ReturnMs))
		k.holdUntil, k.record.HoldUntil = time.Now().Add(millis(changes.ReturnMs)), k.opts.Now().UnixMilli()+changes.ReturnMs
	}
	k.record.Cluster, k.record.Index = changes.Cluster, 0
}

// comparison turns one response into the changes of a mirror.
type comparison struct {
	*batch
	full, holds bool
	items       int

	// present is the service that is being read, as the mirror had it, and listed are those of its instances that the response has.
	present *registry.Service
	listed  map[registry.Address]bool
	// unlisted are the services that a full response has not named so far.
	unlisted map[string]bool
}

func (c *comparison) read(ctx context.Context, changes *link.Changes) error {
	var before []*registry.Service
	if c.full {
		before, _ = c.keeper.opts.State.ServicesAt(c.keeper.namespace)
	}
	c.present, c.listed, c.unlisted = new(registry.Service), map[registry.Address]bool{}, map[string]bool{}
	for _, svc := range before {
		c.unlisted[svc.Key.Grouped] = true
	}
	for {
		item, err := changes.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && item.Service != c.present.Key.Grouped {
			err = c.turnTo(ctx, item.Service)
		}
		if err == nil {
			err = c.take(ctx, &item)
		}
		if err != nil {
			return err
		}
	}
	for _, svc := range before {
		if !c.unlisted[svc.Key.Grouped] {
			continue
		}
		if err := c.turnTo(ctx, svc.Key.Grouped); err != nil {
			return err
		}
	}
	return c.turnTo(ctx, "")
}

func (c *comparison) take(ctx context.Context, item *apiv1.LinkChange) error {
	spec := link.SpecOf(item)
	c.items++
	old := c.present.Instance(spec.Address)
	if old != nil {
		c.listed[old.Address] = true
	}
	switch {
	case !item.Removed:
		return c.put(ctx, c.present, spec)
	case old != nil && item.TimedOut && c.holds:
		c.hold()
	case old != nil:
		return c.remove(ctx, c.present, old)
	}
	return nil
}

func (c *comparison) hold() { c.gaps.Add(mirror.Gaps{Held: 1, In: mirror.Bit(c.present.Key.Grouped)}) }

// turnTo finishes one service and begins another.
func (c *comparison) turnTo(ctx context.Context, grouped string) error {
	for i := 0; c.full && i < c.present.Len(); i++ {
		switch in := c.present.Instances()[i]; {
		case c.listed[in.Address]:
		case c.holds:
			c.hold()
		default:
			if err := c.remove(ctx, c.present, in); err != nil {
				return err
			}
		}
	}
	key := registry.ServiceKey{Namespace: c.keeper.namespace, Grouped: grouped}
	c.present, c.listed = cmp.Or(c.keeper.opts.State.Service(key), &registry.Service{Key: key}), map[registry.Address]bool{}
	delete(c.unlisted, grouped)
	return nil
}
