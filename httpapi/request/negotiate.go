package request

import (
	"strconv"
	"strings"
)

// HtmlSafe escapes what could start markup and leaves quotes as Nacos prints them.
var HtmlSafe = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// TextType is the content type of a bare string: the first of the best liked types of
// Accept that is one of ours, as Spring's negotiation has it.
func (r *Context) TextType() []string {
	accept := r.Gin.Request.Header["Accept"]
	if len(accept) == 0 || accept[0] == "*/*" {
		return typePlain
	}
	best, bestQ := typePlain, 0.0
	for _, part := range strings.Split(accept[0], ",") {
		name, q := mediaRange(part)
		if q <= bestQ {
			continue
		}
		switch name {
		case "text/html":
			best, bestQ = TypeHTML, q
		case "application/json":
			best, bestQ = TypeJSON, q
		case "text/plain", "text/*", "*/*":
			best, bestQ = typePlain, q
		}
	}
	return best
}

// mediaRange splits `text/html;q=0.8`. A quality that is no number is 0.
func mediaRange(part string) (name string, q float64) {
	name, rest, found := strings.Cut(strings.TrimSpace(part), ";")
	q = 1
	for found {
		var parameter string
		parameter, rest, found = strings.Cut(rest, ";")
		if key, value, _ := strings.Cut(strings.TrimSpace(parameter), "="); strings.EqualFold(key, "q") {
			q, _ = strconv.ParseFloat(value, 64)
		}
	}
	return strings.ToLower(strings.TrimSpace(name)), q
}

// AcceptsJSON reports whether the Accept header of a request allows a JSON answer.
func AcceptsJSON(r *Context) bool {
	accept := strings.Join(r.Gin.Request.Header["Accept"], ",")
	for part := range strings.SplitSeq(accept, ",") {
		name, q := mediaRange(part)
		if q > 0 && (name == "*" || name == "*/*" || name == "application/*" || strings.HasSuffix(name, "json")) {
			return true
		}
	}
	return accept == ""
}
