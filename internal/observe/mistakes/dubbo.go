package mistakes

import "github.com/rollcall-io/rollcall/internal/protocol/dubbo"

// dubboConfigs are the settings of the clients by which Dubbo reads and publishes configurations.
const dubboConfigs = dubbo.Registry + ", or in dubbo.config-center.address and dubbo.metadata-report.address if those are set"

// isDubbos reports whether only Dubbo asks for such a name. Its SDK says nothing else that tells it from Spring Cloud's.
func (s Subject) isDubbos() bool {
	if s.IsConfig() {
		return s.key().IsMapping() || dubbo.IsDataID(s.Name)
	}
	return dubbo.IsService(s.Name)
}

// dubboAddress names the settings with the parameters of the client that asks for s.
func (s Subject) dubboAddress() string {
	if s.IsConfig() {
		return dubboConfigs
	}
	return dubbo.Registry
}
