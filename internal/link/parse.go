package link

import (
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

// ParseSettings reads and checks the list in a settings file. Its errors name the line.
func ParseSettings(list yamldoc.Value) (s Settings, err error) {
	s.Links, err = yamldoc.Entries[Link]{
		Noun: "link", Keys: "name, servers, token-file, ca-file, cert-file, key-file, mirror, lend and ttl", Set: (*Link).set, Validate: (*Link).Validate,
	}.Parse(list)
	return s, err
}

func (l *Link) set(key string, v yamldoc.Value) (err error) {
	switch key {
	case "name":
		l.Name, err = v.Word()
	case "servers":
		l.Servers, err = v.Words(input.Addresses)
	case "token-file":
		l.TokenFile, err = v.Path()
	case "ca-file":
		l.CAFile, err = v.Path()
	case "cert-file":
		l.CertFile, err = v.Path()
	case "key-file":
		l.KeyFile, err = v.Path()
	case "mirror":
		l.Mirror, err = parseMirrors(v)
	case "lend":
		l.Lend, err = v.Words(input.List)
	case "ttl":
		l.TTL, err = parseTTL(v)
	case "token":
		err = errors.New("is a secret: put it into a file, and name that with token-file")
	default:
		err = yamldoc.ErrUnknownKey
	}
	return err
}

// parseMirrors also takes one pair without a list around it.
func parseMirrors(v yamldoc.Value) (all []Mirror, err error) {
	items, isList := v.Items()
	if !isList && !v.Null() {
		items = []yamldoc.Value{v}
	}
	for _, item := range items {
		var pair struct {
			From string `json:"from"`
			To   string `json:"to"`
		}
		err := item.Decode(&pair)
		if err != nil || pair.From == "" || pair.To == "" {
			return nil, errors.New("must be a list of pairs with the keys from and to, such as [{from: public, to: west}]")
		}
		all = append(all, Mirror{input.Trim(pair.From), input.Trim(pair.To)})
	}
	return all, nil
}

// parseTTL refuses 0, which reads like "never" but would select the default.
func parseTTL(v yamldoc.Value) (time.Duration, error) {
	text, err := v.Word()
	if err != nil {
		return 0, err
	}
	ttl, err := input.Duration(text)
	if err != nil || ttl == 0 {
		return 0, errors.New("must be a duration from 1m to 7d, such as 15m")
	}
	return ttl, nil
}
