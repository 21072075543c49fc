package registry

// LegacyIP reports whether ip is a text that ValidateIP refuses but an earlier release stored,
// such as `${DB_HOST}`. No new instance gets one; an instance that has one stays usable.
func LegacyIP(ip string) bool { return ValidateIP(ip) != nil && validateLoggedIP(ip) == nil }

// ValidateStoredIP checks the ip by which a request selects an instance. It passes all that any
// release stored, and has the errors of ValidateIP.
func ValidateStoredIP(ip string) error {
	if err := ValidateIP(ip); err != nil && validateLoggedIP(ip) != nil {
		return err
	}
	return nil
}

// Holds reports whether the service, which may be nil, has an instance at an address.
func (s *Service) Holds(a Address) bool { return s != nil && s.Instance(a) != nil }
