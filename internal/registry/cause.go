package registry

// Cause names an everyday refusal, so that a tool can say it in its own words or language. Causes travel between
// nodes and reach callers of the API, so a name never changes its meaning.
type Cause string

// The causes. A comment says what the Argument of an Error with that cause is.
const (
	CauseServiceNotFound   Cause = "service_not_found"
	CauseInstanceNotFound  Cause = "instance_not_found"
	CauseNamespaceNotFound Cause = "namespace_not_found"
	CauseUserNotFound      Cause = "user_not_found"
	CauseRoleNotFound      Cause = "role_not_found"
	CauseServiceExists     Cause = "service_exists"
	CauseNamespaceExists   Cause = "namespace_exists"
	CauseUserExists        Cause = "user_exists"
	CauseTokenExists       Cause = "token_exists"

	CauseHasInstances      Cause = "has_instances"       // their number
	CauseHasServices       Cause = "has_services"        // their number
	CauseHasConfigs        Cause = "has_configs"         // their number
	CauseHasStandingDrains Cause = "has_standing_drains" // their number
	CauseHasMinimum        Cause = "has_minimum"
	CauseHasFallback       Cause = "has_fallback" // the namespace or group that has it
	CauseAdministrator     Cause = "administrator"
	CauseLastAdministrator Cause = "last_administrator"
	CauseDiskFull          Cause = "disk_full"
	CauseQuotaExceeded     Cause = "quota_exceeded"

	CauseBlank         Cause = "blank"
	CausePadded        Cause = "padded"
	CauseTooLong       Cause = "too_long"       // the limit
	CauseTooMany       Cause = "too_many"       // the limit
	CauseOutOfRange    Cause = "out_of_range"   // the highest value; the lowest is 0
	CauseBadCharacters Cause = "bad_characters" // the signs that are allowed beside letters and digits
	CauseBadAddress    Cause = "bad_address"
	CauseShortPassword Cause = "short_password" // the least number of characters
)
