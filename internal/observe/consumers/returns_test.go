package consumers

import "testing"

// Short jobs on a host can keep its review undecided for the whole hour.
func TestExits_AreAtMostOneForEachAbsentConsumer(t *testing.T) {
	absent := Case{Consumer: Consumer{Identity: Identity{Protocol: GRPC, Connection: "absent"}, Opened: 1, Left: 100}, turn: turnVanishedCase}
	var e Evidence
	for _, opened := range []int64{400, 50, 200, 300} {
		e.Closed = append(e.Closed, Consumer{Identity: Identity{Protocol: GRPC, Connection: "job"}, Closed: true, Opened: opened, Left: opened + 10})
	}
	kept := newSearch([]Case{absent}, nil, e).exits()[absent.kin()]
	if kept == nil || len(*kept) != 1 || (*kept)[0].Opened != 200 {
		t.Errorf("kept %+v, want only the first that began after the consumer had left", kept)
	}
}
