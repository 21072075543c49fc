package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// sessionInfo writes the fields 1 to 6 that a node says of a connection.
func (e *encoder) sessionInfo(i *registry.SessionInfo) {
	e.str(1, i.ID)
	e.str(2, i.Node)
	e.uint(3, i.Epoch)
	e.str(4, i.ClientIP)
	e.str(5, i.App)
	e.str(6, i.Agent)
}

func sessionInfoOf(d *decoder) registry.SessionInfo {
	return registry.SessionInfo{
		ID: d.str(1), Node: d.str(2), Epoch: d.uint64(3), ClientIP: d.str(4), App: d.str(5), Agent: d.str(6),
	}
}

func writeSessionPublish(e *encoder, c command.SessionPublish) {
	mark := e.begin(1)
	e.sessionInfo(&c.Session)
	e.end(mark)
	e.str(2, c.Service.Namespace)
	e.str(3, c.Service.Grouped)
	for i := range c.Specs {
		mark := e.begin(4)
		e.spec(&c.Specs[i])
		e.end(mark)
	}
}

func readSessionPublish(d *decoder) (c command.SessionPublish) {
	outer, found := d.begin(1)
	if !found {
		d.fail("SessionInfo", 1, "is missing")
		return c
	}
	c.Session = sessionInfoOf(d)
	d.finish("SessionInfo", outer)
	c.Service = registry.ServiceKey{Namespace: d.str(2), Grouped: d.str(3)}
	if n := d.count(4); n > 0 {
		c.Specs = make([]registry.Spec, n)
		for i := range c.Specs {
			outer, _ := d.begin(4)
			d.spec(&c.Specs[i])
			d.finish("Spec", outer)
		}
	}
	return c
}

func writeSessionClose(e *encoder, c command.SessionClose) {
	e.uint(1, c.Term)
	for _, item := range c.Items {
		mark := e.begin(2)
		e.str(1, item.ID)
		e.uint(2, item.Published)
		e.end(mark)
	}
	e.bool(3, c.Lost)
}

func readSessionClose(d *decoder) command.SessionClose {
	c := command.SessionClose{Term: d.uint64(1)}
	if n := d.count(2); n > 0 {
		c.Items = make([]registry.SessionRef, 0, n)
		for range n {
			outer, _ := d.begin(2)
			c.Items = append(c.Items, registry.SessionRef{ID: d.str(1), Published: d.uint64(2)})
			d.finish("SessionRef", outer)
		}
	}
	c.Lost = d.bool(3)
	return c
}

func writeSessionCloseEpochs(e *encoder, c command.SessionCloseEpochs) {
	e.str(1, c.Node)
	e.uint(2, c.Epoch)
}

func readSessionCloseEpochs(d *decoder) command.SessionCloseEpochs {
	return command.SessionCloseEpochs{Node: d.str(1), Epoch: d.uint64(2)}
}

// SessionMark is the mark of a closed session, by ID, or of the starts of a node that it
// has left behind, by Node: all before Epoch. It stands while the entry time is below
// Until, in milliseconds.
type SessionMark struct {
	ID    string
	Node  string
	Epoch uint64
	Until int64
}

// Claim is an owner of an instance that waits behind another: a session, or with an empty
// Session the beats, and the instance as that owner put it.
type Claim struct {
	Session string
	Spec    registry.Spec
}

// AppendSession appends the record of a session, without its publications.
func AppendSession(b []byte, s *registry.Session) []byte {
	e := encoder{b: b}
	mark := e.begin(protowire.Number(RecordSession))
	e.sessionInfo(&s.SessionInfo)
	e.position(7, s.Created)
	e.uint(9, s.Published)
	e.end(mark)
	return e.b
}

// AppendPublication appends the record of what a session publishes in one service.
func AppendPublication(b []byte, session string, p *registry.Publication) []byte {
	e := encoder{b: b}
	mark := e.begin(protowire.Number(RecordPublication))
	e.serviceKey(p.Service)
	e.str(3, session)
	for _, a := range p.Addresses {
		mark := e.begin(4)
		e.str(1, a.Cluster)
		e.str(2, a.IP)
		e.uint(3, uint64(a.Port))
		e.end(mark)
	}
	e.end(mark)
	return e.b
}

// AppendCovered appends the record of the owners that wait behind the one of an instance,
// the newest first. Their specs are written without the address, which is the key's.
func AppendCovered(b []byte, k registry.InstanceKey, claims []Claim) []byte {
	e := encoder{b: b}
	mark := e.begin(protowire.Number(RecordCovered))
	e.instanceKey(k)
	for i := range claims {
		mark := e.begin(6)
		e.str(1, claims[i].Session)
		inner := e.begin(3)
		spec := claims[i].Spec
		spec.Address = registry.Address{}
		e.spec(&spec)
		e.end(inner)
		e.end(mark)
	}
	e.end(mark)
	return e.b
}

// AppendSessionMark appends the mark of a closed session or of a node's former starts.
func AppendSessionMark(b []byte, m SessionMark) []byte {
	e := encoder{b: b}
	mark := e.begin(protowire.Number(RecordSessionMark))
	e.str(1, m.ID)
	e.str(2, m.Node)
	e.uint(3, m.Epoch)
	e.int(4, m.Until)
	e.end(mark)
	return e.b
}

func sessionOf(d *decoder) *registry.Session {
	return &registry.Session{SessionInfo: sessionInfoOf(d), Created: d.position(7), Published: d.uint64(9)}
}

func publicationOf(d *decoder, r *Record) {
	r.Publication.Service, r.Publisher = d.serviceKey(), d.str(3)
	if n := d.count(4); n > 0 {
		r.Publication.Addresses = make([]registry.Address, 0, n)
		for range n {
			outer, _ := d.begin(4)
			r.Publication.Addresses = append(r.Publication.Addresses,
				registry.Address{Cluster: d.str(1), IP: d.str(2), Port: d.uint16(3)})
			d.finish("Address", outer)
		}
	}
}

func coveredOf(d *decoder, r *Record) {
	r.Covered = d.instanceKey()
	if n := d.count(6); n > 0 {
		r.Claims = make([]Claim, n)
		for i := range r.Claims {
			outer, _ := d.begin(6)
			c := &r.Claims[i]
			c.Session = d.str(1)
			d.nestedSpec(&c.Spec)
			if c.Spec.Address != (registry.Address{}) {
				d.fail("Claim", 3, "has an address of its own")
			}
			c.Spec.Address = r.Covered.Address()
			d.finish("Claim", outer)
		}
	}
}
