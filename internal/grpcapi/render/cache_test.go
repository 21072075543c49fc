package render

import (
	"fmt"
	"math"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func service(name string, revision uint64, instances int) *registry.Service {
	d := registry.NewDraft(registry.NewServiceKey("", "", name), 0)
	for i := range instances {
		d.Put(&registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: "A", IP: fmt.Sprintf("10.0.%d.%d", i>>8, i&255), Port: 1}, Enabled: true}})
	}
	d.Touch(revision, 1)
	return d.Service()
}

func TestCache_AListIsBuiltOncePerStateAndView(t *testing.T) {
	c := unbounded(1 << 20)
	s := service("a", 1, 3)
	all := message.View{}
	first := listOf(t, c, s, all)
	if &listOf(t, c, s, all)[0] != &first[0] {
		t.Error("built twice")
	}
	if &listOf(t, c, s, message.View{Clusters: "A"})[0] == &first[0] {
		t.Error("two views share bytes")
	}
	next := service("a", 2, 4)
	second := listOf(t, c, next, all)
	if string(second) == string(first) || &listOf(t, c, next, all)[0] != &second[0] {
		t.Error("the next state is not kept")
	}
	if old := listOf(t, c, s, all); string(old) != string(first) || &listOf(t, c, next, all)[0] != &second[0] {
		t.Error("a late reader of the state before drove it out")
	}
}

func TestCache_WhatClientsInventIsNotKept(t *testing.T) {
	c := unbounded(1 << 20)
	s := service("a", 1, 3)
	invented := message.View{Clusters: "A,x"}
	listOf(t, c, s, invented)
	if _, kept := c.lists.Get(s, form{View: invented}); kept {
		t.Error("a view of an unknown cluster is kept")
	}
}

func TestCache_KeepsAListThatIsLongerThanItsShare(t *testing.T) {
	c := unbounded(160_000)
	long := service("long", 1, 1000)
	first := listOf(t, c, long, message.View{})
	if &listOf(t, c, long, message.View{})[0] != &first[0] {
		t.Error("a long list is built for each that asks")
	}
}

func unbounded(bytes int64) *Cache {
	return New(Options{Bytes: bytes, MaxMessage: math.MaxInt, Logger: hclog.NewNullLogger()})
}

func listOf(t *testing.T, c *Cache, s *registry.Service, v message.View) []byte {
	t.Helper()
	list, err := c.Within(s, v, math.MaxInt)
	if err != nil {
		t.Fatal(err)
	}
	return list
}
