package secrets

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// The forms of harmless values. None has room for the mix of letters and digits that a generated credential is.
const (
	plainWord  = `(?:[A-Za-z][a-z]{0,14}(?:[A-Z][a-z]{2,14})*|[A-Z]{1,12}|[a-z]{1,3}\d[a-z]?|oauth2)`
	plainWords = plainWord + `(?:[-_.]` + plainWord + `)*`
	plainPath  = `(?:/[*{.:]*(?:` + plainWords + `|i18n|l10n|\d{1,3})?[*}]*)+`
	unit       = ` ?(?i:[smhdkw]|ms|min|[kmg]b|(?:second|minute|hour|day)s?)?`
	network    = `\d{1,3}(?:\.\d{1,3}){3}(?:/\d\d?)?`
	label      = `(?:[a-z]{1,15}\d{0,3}|\d{1,3}|k8s|b2[bc])`
	host       = label + `(?:[-._]` + label + `)*(?::\d{1,5})?`
	origin     = `(?:[a-z]{2,5}://` + host + `|\$\{[\w.-]+\})`
	endpoint   = `/(?:api|v\d|oauth2?|auth|authorize|login|tokens?|check_token|introspect|refresh|revoke|verify|validate)`
	address    = origin + `(?:(?:` + plainPath + `)?` + endpoint + `)?/?|(?:` + label + `-)*` + label + `\.` + host + `|localhost(?::\d{1,5})?`
)

// quantityKey is how the key of an amount or a duration ends.
const quantityKey = `(?:ttl|timeout|expires?(?:-in)?|expiry|expiration|validity|interval|duration|(?:expire|expiration|lock|life)-?time)(?:-ms)?|` +
	`max-age|(?:milli)?seconds|millis|minutes|hours|days|length|size|count|limit|budget|capacity|rate|attempts|retries|` +
	`(?:max|min|num|total|budget)-?(?:[a-z]+-)?tokens|max-?token|tokens-per-[a-z]+`

type matcher = func(string) bool

func whole(pattern string) matcher  { return lazy(`^(?:` + pattern + `)$`) }
func ending(pattern string) matcher { return lazy(`-(?:` + pattern + `)-$`) }

// lazy compiles a pattern at its first use, since these would delay the start of every command.
func lazy(pattern string) matcher {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	return func(text string) bool { return compiled().MatchString(text) }
}

type setting struct{ key, value matcher }

// settings is the closed list of what is shown although its key looks secret. A key is given as in -max-tokens-.
var settings = []setting{
	{ending(quantityKey), whole(`-?\d[\d_.]{0,10}` + unit + `|PT?\d{1,5}[DHMS]`)},
	{ending(`(?:url|uri|endpoint|host|address|addr)(?:e?s)?`), whole(address)},
	{ending(`port`), whole(`\d{1,5}`)},
	{ending(`paths|urls|uris|patterns|excludes|whitelist|bypass`), whole(plainPath + `|\*+|` + network)},
	{ending(`name|header|prefix|type|style|encoder`), whole(`(?i:authorization|bearer|basic|x-(?:[a-z]{1,10}-)?token|jwt|uuid|none|noop|bcrypt)`)},
	{ending(`enabled?`), whole(`(?i:true|false|yes|no|on|off)`)},
	{isOrdinaryKey, whole(`(?i:yes|no|on|off)|\*+|` + plainPath + `|` + network)},
	{isOrdinaryChoice, whole(plainWords + `|-?\d[\d.]{0,4}` + unit)},
}

var (
	isBoolean    = whole(`(?i:true|false)`)
	ordinaryWord = regexp.MustCompile(`\b(?:(?:by|com|sur|over)pass(?:e[sd]|ing)?|pass-?thr(?:ough|u)|pass(?:ive|ed|ing|(?:enger|port|age)s?)|tokeni[sz](?:e[rd]?|ers|ation))\b`)
	// isChoice is how the key of a word or a small number ends. mayAdmit finds those that may let someone in all the same, as a bypass code does.
	isChoice = ending(`(?:mode|method|user|role|group|service|region|zone|domain|type|level|reason|route|name|format|version|language|model)s?|` +
		`strategy|policy|class|theme|tokeni[sz]er|pass-?through|passive`)
	mayAdmit = lazy(`-(?:code|value|pin|otp|pw|salt|auth|sign|signature|header|cookie|phrase|word|id)s?-`)
	// listsSecrets finds a map whose keys are any names, such as those of hosts.
	listsSecrets = lazy(`-(?:passwords|secrets|credentials)-`)
)

// isOrdinaryKey reports whether a key looks secret only because of a word such as "passenger".
func isOrdinaryKey(words string) bool {
	rest := strings.ReplaceAll(ordinaryWord.ReplaceAllString(words, ""), "-", "")
	if IsKey(rest) || strings.Contains(rest, "key") {
		return false
	}
	return ordinaryWord.MatchString(words)
}

func isOrdinaryChoice(words string) bool {
	return isOrdinaryKey(words) && isChoice(words) && !mayAdmit(words)
}

var (
	hump        = regexp.MustCompile(`([a-z\d])([A-Z])`)
	notLetters  = regexp.MustCompile(`^--D|\PL+`) // -D starts a property on Java's command line
	placeholder = regexp.MustCompile(`^\$\{[\w.-]+:(.*)\}$`)
	member      = regexp.MustCompile(`^\s*["']?([A-Za-z_-]+)["']?\s*[:=](.*)$`)
	element     = regexp.MustCompile(`^<([A-Za-z_-]+)>([^<]*)</[A-Za-z_-]+>$`)
	// After these the rest of a value stays masked: a comment, and a path of words that may be a credential all the same.
	beforeComment = regexp.MustCompile(`^(.*?)\s+(?:#|//)\s*`)
	beforePath    = regexp.MustCompile(`^(["']?` + origin + `/)(?:` + plainWords + `/)*` + plainWords + `/?["']?,?$`)
)

// Longer keys and values stay masked, which bounds the work for a line.
const (
	maxKey   = 256
	maxValue = 4096
)

// secretPart is what stays masked of a key's value.
func secretPart(key, line string, value span) span {
	text := line[value.from:value.to]
	if isSetting(key, text) {
		value.from = value.to
	} else if m := beforeComment.FindStringSubmatch(text); m != nil && isSetting(key, m[1]) {
		value.from += len(m[0])
	} else if m := beforePath.FindStringSubmatch(text); m != nil && isSetting(key, m[1]) {
		value.from += len(m[1])
	}
	return value
}

// isSetting reports whether a whole value is harmless. It may be a list, an object in one line, or an element of XML.
func isSetting(key, value string) bool {
	if len(key) > maxKey || len(value) > maxValue {
		return false
	}
	value = strings.Trim(value, " \t,\\")
	if m := element.FindStringSubmatch(value); m != nil {
		return isSetting(key+"."+m[1], m[2])
	}
	if !strings.HasPrefix(value, "{") {
		return isBoolean(scalar(value)) || isListed(key, value)
	}
	for text := range strings.SplitSeq(strings.TrimSuffix(value[1:], "}"), ",") {
		m := member.FindStringSubmatch(text)
		if m == nil || !isListed(key+"."+m[1], m[2]) { // true is not enough here: the member's name may be the secret
			return false
		}
	}
	return true
}

// isListed reports whether each item of a value has a form that the settings allow for its key.
func isListed(key, value string) bool {
	words := hump.ReplaceAllString(key, "$1-$2")
	words = strings.ToLower(notLetters.ReplaceAllString("-"+words+"-", "-"))
	if listsSecrets(words) {
		return false
	}
	for item := range strings.SplitSeq(strings.Trim(scalar(value), "[]"), ",") {
		if !slices.ContainsFunc(settings, func(s setting) bool { return s.key(words) && s.value(scalar(item)) }) {
			return false
		}
	}
	return true
}

// scalar is an item without its quotes, and for ${NAME:default} the default.
func scalar(item string) string {
	return placeholder.ReplaceAllString(strings.Trim(item, " \t\"'"), "$1")
}
