package mistakes

import "github.com/rollcall-io/rollcall/internal/protocol/dubbo"

// isDubbos reports whether only Dubbo asks for such a name. Its SDK says nothing else that tells it from Spring Cloud's.
func (s Subject) isDubbos() bool {
	if s.IsConfig() {
		return s.key().IsMapping() || dubbo.IsDataID(s.Name)
	}
	return dubbo.IsService(s.Name)
}
