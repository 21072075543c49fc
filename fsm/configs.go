package fsm

import (
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// ConfigObserver is told of changes of configurations once Configs shows them. Its methods run under the
// state's lock, so they must not block nor call the FSM.
type ConfigObserver interface {
	// ConfigsChanged may keep the keys, but not change them.
	ConfigsChanged(keys []config.Key)
	// ConfigsReset says that any key may have changed.
	ConfigsReset()
}

// ObserveConfigs adds an observer for the life of the FSM.
func (f *FSM) ObserveConfigs(o ConfigObserver) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.configObservers = append(f.configObservers, o)
}

// Configs are the applied configurations, nil below command.LevelConfigs. It takes no lock.
func (f *FSM) Configs() *config.View { return f.configs.Load() }

// publishConfigs shows the configurations of the state to readers and observers. Call it under mu.
func (f *FSM) publishConfigs() {
	view, changed := f.state.SettleConfigs()
	if !f.state.Rules().HasConfigs() {
		view = nil
	}
	before := f.configs.Swap(view)
	for _, o := range f.configObservers {
		switch {
		case before == view, before != nil && view != nil && before.SameButForDrafts(view):
		case before == nil || len(changed) == 0 || before.Hold != view.Hold || before.Level != view.Level: // a new level, state or hold
			o.ConfigsReset()
		default:
			o.ConfigsChanged(changed)
		}
	}
}

// EachConfigDigest hashes all versions of each selected configuration and calls visit with the result.
func (f *FSM) EachConfigDigest(selects func(config.Key) bool, visit func(*config.Config, registry.Digest)) {
	view := f.Configs()
	if view == nil {
		return
	}
	for c := range view.Stored() {
		if selects(c.Key) {
			visit(c, state.ConfigSum(c).Digest())
		}
	}
}
