package httpapi

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// fakeSettings is the part of the fake's state that is about no service.
type fakeSettings struct {
	namespaces []registry.Namespace // sorted by id
	accounts   *account.Accounts
}

func (f *fake) Namespaces() []registry.Namespace {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return slices.Clone(f.settings.namespaces)
}

func (f *fake) Dependents(string) dependents.Outlook { return dependents.Outlook{} }

func (*fake) FeatureLevel() uint32 { return command.LevelTags }

func (*fake) CheckTag(command.Command, uint64) error { return nil }

func (f *fake) Accounts() *account.Accounts {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.settings.accounts
}

func (f *fake) applySettings(c command.Command) *registry.Error {
	switch c := c.(type) {
	case command.NamespaceCreate:
		return f.createNamespace(c.Namespace)
	case command.NamespaceUpdate:
		i, found := f.namespace(c.Namespace.ID)
		if !found {
			return registry.ErrNamespaceNotFound
		}
		f.settings.namespaces[i] = c.Namespace
	case command.NamespaceDelete:
		return f.deleteNamespace(c.ID)
	default:
		next, _, err := command.ApplyToAccounts(f.settings.accounts, c)
		if err != nil {
			return err.(*registry.Error)
		}
		f.settings.accounts = next
	}
	return nil
}

func (f *fake) namespace(id string) (at int, found bool) {
	return slices.BinarySearchFunc(f.settings.namespaces, id, func(n registry.Namespace, id string) int { return strings.Compare(n.ID, id) })
}

func (f *fake) createNamespace(n registry.Namespace) *registry.Error {
	i, found := f.namespace(n.ID)
	if found {
		return registry.ErrNamespaceExists
	}
	f.settings.namespaces = slices.Insert(f.settings.namespaces, i, n)
	return nil
}

func (f *fake) deleteNamespace(id string) *registry.Error {
	i, found := f.namespace(id)
	if !found && !f.state.Known(id) {
		return registry.ErrNamespaceNotFound
	}
	if n := f.state.Size(id); n > 0 {
		return registry.ErrNamespaceNotEmpty.Because("namespace holds " + english.Plural(n, "service", ""))
	}
	f.state.DropNamespace(id)
	if found {
		f.settings.namespaces = slices.Delete(f.settings.namespaces, i, i+1)
	}
	return nil
}

func kindMismatch(in *registry.Instance) *registry.Error {
	if in.Ephemeral {
		return registry.ErrKindMismatch.Because("instance is registered as ephemeral")
	}
	return registry.ErrKindMismatch.Because("instance is registered as persistent")
}
