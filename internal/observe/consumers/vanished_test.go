package consumers

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func counted(each func(*Query, func(Consumer)) bool) (n int, complete bool) {
	complete = each(ofShop, func(Consumer) { n++ })
	return n, complete
}

func TestVanished_AHundredThousandGiveWayToConsumersThatBlockAWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const many = 100_000
		before := heap()
		m := NewMemory(keptFor, DefaultBytes)
		for i := range many {
			m.Read(poller(i), List{Revision: 1})
			time.Sleep(100 * time.Microsecond)
		}
		time.Sleep(2 * keptFor)
		m.Sweep()
		if n, complete := counted(m.EachVanished); n != many || !complete {
			t.Fatalf("%d have vanished, complete: %t", n, complete)
		}

		for i := range many {
			m.Read(poller(many+i), List{Revision: 2})
		}
		used := heap() - before
		if n, complete := counted(m.Each); n != many || !complete || used > DefaultBytes {
			t.Errorf("%d block a wait, in %d bytes, complete: %t", n, used, complete)
		}
		kept := map[Identity]bool{}
		complete := m.EachVanished(ofShop, func(c Consumer) { kept[c.Identity] = true })
		if complete || kept[poller(0)] || !kept[poller(many-1)] {
			t.Errorf("the oldest must give way, and that must be known: %d are kept, complete: %t", len(kept), complete)
		}
		t.Logf("%d vanished consumers are kept beside %d others, in %d bytes", len(kept), many, used)
	})
}

func TestVanished_ResetsPushOutNobodyWhoBlocksAWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const pollers = 1740 // they leave less room than one search is to free
		m := NewMemory(keptFor, 1<<20)
		for i := range pollers {
			m.Read(poller(i), List{Revision: 1})
		}
		for i := range 100_000 {
			id := client(GRPC, javaAgent)
			id.Connection = fmt.Sprint(i)
			m.Closed(Consumer{Identity: id, Reset: true}, []Subscription{{Subject: Subject{Service: shop}}})
		}
		m.Read(poller(pollers), List{Revision: 1})
		if n, complete := counted(m.Each); n != pollers+1 || !complete {
			t.Errorf("%d block a wait, complete: %t", n, complete)
		}
	})
}

func TestLoad_NamesAStoppedPollerOfAnEarlierRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refused := time.Now().UnixNano()
		saved := fmt.Sprintf(`{"Kind":"consumer","Consumer":{"Protocol":"http","Service":{"Namespace":%q,"Grouped":%q},"Addr":"127.0.0.9:0",`+
			`"Holds":{"Revision":7,"At":1},"Why":"poll_due","Stopped":true,"Heard":%[3]d,"Requests":[%[3]d,0,0,0,0,0]},"Seen":%d}`,
			shop.Namespace, shop.Grouped, refused, refused+int64(time.Hour))
		time.Sleep(10 * time.Minute)
		m := NewMemory(keptFor, DefaultBytes)
		if err := m.Load(json.NewDecoder(strings.NewReader(saved))); err != nil {
			t.Fatal(err)
		}
		m.Resume(time.Now())
		if n, _ := counted(m.Each); n != 0 || onlyOne(t, m.EachVanished).Holds.Revision != 7 {
			t.Errorf("%d block a wait", n)
		}
	})
}
