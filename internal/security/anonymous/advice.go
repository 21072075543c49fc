package anonymous

// The texts stand in SDKs' logs, so each is one line.
const (
	adviceStranger = "Other machines need an account in this cluster. Either give this client a username and password " +
		"(to make them, run on a node: rollcall accounts create app; rollcall accounts bind app apps; rollcall accounts grant apps 'public:*:*' rw), " +
		"or let every machine in: set ROLLCALL_AUTH=false on all nodes and restart them. " +
		"For another namespace, grant its id in place of public. Operators log in as admin. " + adviceFirstLogin
	adviceAdministration = "Administration from another machine needs a login: set ROLLCALL_USER and ROLLCALL_PASSWORD, or run rollcall login --user admin. " +
		adviceFirstLogin + " To set another password, run on a node: rollcall accounts password admin"
	adviceFirstLogin  = "Its first password is in the output of one node, or after rollcall tls init in the file admin-password. With TLS, each command needs --ca-file."
	adviceForeignPage = "Without a login, a browser, or a client that sends a browser's headers, may reach this cluster only by an IP address or by a name that the node knows. " +
		"Log in, or set --external-url (ROLLCALL_EXTERNAL_URL) on the nodes to the URL that it uses."
)

// Advised is a refusal of credentials, with what the caller can do about it.
type Advised struct {
	Refusal error
	Advice  string
}

func (e *Advised) Error() string { return e.Refusal.Error() + " " + e.Advice }

func (e *Advised) Unwrap() error { return e.Refusal }

// AdvisesAdminLogin reports whether the advice is to log in as an administrator.
func (e *Advised) AdvisesAdminLogin() bool { return e.Advice == adviceAdministration }

// Advise adds the remedies to a refusal of missing or wrong credentials. Under --auth the refusal stays as Nacos words it.
func (a Allowance) Advise(refusal error, administration bool) error {
	switch {
	case a == Nothing, a == All:
		return refusal
	case a == ForeignPage:
		return &Advised{refusal, adviceForeignPage}
	case a == Use, administration:
		return &Advised{refusal, adviceAdministration}
	}
	return &Advised{refusal, adviceStranger}
}
