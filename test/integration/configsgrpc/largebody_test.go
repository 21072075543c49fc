package configsgrpc

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// The body is nested too deeply, so 400 shows that it was looked at and 403 that it was not.
func TestAccess_ALargeWriteIsParsedOnlyForAWriterOfItsKind(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const batch = "BatchInstanceRequest"
		body := object{"pad": strings.Repeat("x", 20<<10), "deep": json.RawMessage(strings.Repeat("[", 100) + strings.Repeat("]", 100))}
		s := startSecured(t)
		ann, nobody := s.as("ann"), dial(t, s.Member, nil)
		expect(t, "an anonymous publish", codeOf(nobody, publish, body), 403)
		expect(t, "an anonymous batch", codeOf(nobody, batch, body), 403)
		expect(t, "a publish of a writer of services", codeOf(ann, publish, body), 403)
		expect(t, "a batch of a writer of services", codeOf(ann, batch, body), 400)

		s.commit(command.PermissionRemove{Permission: account.Permission{Role: "readers", Resource: "dev:*:naming/*", Action: "rw"}},
			command.PermissionAdd{Permission: account.Permission{Role: "readers", Resource: "dev:SHOP:config/other", Action: "w"}})
		ann = s.as("ann")
		expect(t, "a publish of a writer of configurations", codeOf(ann, publish, body), 400)
		expect(t, "a batch of a writer of configurations", codeOf(ann, batch, body), 403)
	})
}
