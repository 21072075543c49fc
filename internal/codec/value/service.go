package value

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// WriteNamespace writes a namespace in fields 1 to 3.
func WriteNamespace(e *wire.Encoder, n registry.Namespace) {
	e.Str(1, n.ID)
	e.Str(2, n.Name)
	e.Str(3, n.Description)
}

// ReadNamespace reads a namespace in fields 1 to 3.
func ReadNamespace(d *wire.Decoder) registry.Namespace {
	return registry.Namespace{ID: d.Str(1), Name: d.Str(2), Description: d.Str(3)}
}

// WriteServiceSpec writes the fields 3 to 6 that describe a service.
func WriteServiceSpec(e *wire.Encoder, s *registry.ServiceSpec) {
	e.Double(3, s.ProtectThreshold)
	WriteMetadata(e, 4, s.Metadata)
	e.Str(5, s.Selector.Type)
	e.Str(6, s.Selector.Expression)
}

// ReadServiceSpec reads a service's settings in fields 3 to 6.
func ReadServiceSpec(d *wire.Decoder) registry.ServiceSpec {
	return registry.ServiceSpec{
		ProtectThreshold: d.Double(3),
		Metadata:         ReadMetadata(d, 4),
		Selector:         registry.Selector{Type: d.Str(5), Expression: d.Str(6)},
	}
}

// WriteCluster writes a cluster's settings as a message field.
func WriteCluster(e *wire.Encoder, num protowire.Number, c *registry.Cluster) {
	if c.Checker.ExpectedCode < 0 || int64(c.Checker.ExpectedCode) > math.MaxInt32 {
		e.Err = wire.Unencodable("expectedCode", "", "is negative or above 31 bits")
		return
	}
	mark := e.Begin(num)
	e.Str(1, c.Name)
	e.Str(2, c.Checker.Type)
	e.Str(3, c.Checker.Path)
	e.Str(4, c.Checker.Headers)
	e.Uint(5, uint64(c.Checker.ExpectedCode))
	e.Str(6, c.Checker.User)
	e.Str(7, c.Checker.Password)
	e.Str(8, c.Checker.Command)
	e.Uint(9, uint64(c.CheckPort))
	e.Bool(10, c.UseInstancePort)
	WriteMetadata(e, 11, c.Metadata)
	e.End(mark)
}

// ReadCluster reads the inside of the message.
func ReadCluster(d *wire.Decoder) registry.Cluster {
	return registry.Cluster{
		Name: d.Str(1),
		Checker: registry.Checker{
			Type: d.Str(2), Path: d.Str(3), Headers: d.Str(4), ExpectedCode: int(d.Uint(5, math.MaxInt32)),
			User: d.Str(6), Password: d.Str(7), Command: d.Str(8),
		},
		CheckPort:       d.Uint16(9),
		UseInstancePort: d.Bool(10),
		Metadata:        ReadMetadata(d, 11),
	}
}

// WriteMinimum writes a minimum of instances, unless it is nil. One that is out of range becomes the first number
// above the limit, so that every node can read the entry and Apply refuses it.
func WriteMinimum(e *wire.Encoder, num protowire.Number, n *int) {
	if n != nil {
		WriteNumber(e, num, min(uint64(*n), registry.MaxInstances+1))
	}
}

// ReadMinimum reads a minimum of instances, nil if there is none.
func ReadMinimum(d *wire.Decoder, num protowire.Number) *int {
	if d.Count(num) == 0 {
		return nil
	}
	return new(int(ReadNumber(d, num, registry.MaxInstances+1)))
}
