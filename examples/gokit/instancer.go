package main

import (
	"sync"

	"github.com/go-kit/kit/sd"

	"github.com/rollcall-io/rollcall/client"
)

// instancer makes a followed service an sd.Instancer of Go kit.
type instancer struct {
	stop func()

	mu        sync.Mutex // held while sending: Go kit closes a channel right after Deregister
	service   *client.Service
	listeners map[chan<- sd.Event]bool
}

func newInstancer(service *client.Service) *instancer {
	i := &instancer{service: service, listeners: map[chan<- sd.Event]bool{}}
	i.stop = service.Subscribe(func(client.Event) {
		i.mu.Lock()
		defer i.mu.Unlock()
		for listener := range i.listeners {
			listener <- i.current()
		}
	})
	return i
}

func (i *instancer) current() (e sd.Event) {
	for _, instance := range i.service.Snapshot().Healthy() {
		e.Instances = append(e.Instances, instance.Addr())
	}
	return e
}

// Register sends the healthy instances to a listener, now and after each change.
func (i *instancer) Register(listener chan<- sd.Event) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.listeners[listener] = true
	listener <- i.current()
}

// Deregister ends the events of one listener.
func (i *instancer) Deregister(listener chan<- sd.Event) {
	i.mu.Lock()
	defer i.mu.Unlock()
	delete(i.listeners, listener)
}

// Stop ends the events of all listeners.
func (i *instancer) Stop() { i.stop() }
