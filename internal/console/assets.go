package console

import (
	"compress/gzip"
	"embed"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
)

// assets holds each file once, as NAME.gz. A name contains the hash of the content.
//
//go:embed dist/assets
var assets embed.FS

// contentTypes replaces package mime, whose answers depend on the host's files.
var contentTypes = map[string]string{
	".css": "text/css; charset=utf-8",
	".js":  "text/javascript; charset=utf-8",
	".svg": "image/svg+xml",
	".txt": "text/plain; charset=utf-8",
}

// serveAsset sends a file as it is stored, or decompressed to a client that takes no gzip.
func serveAsset(w http.ResponseWriter, r *http.Request, name string) {
	file, err := assets.Open("dist/" + name + ".gz")
	if err != nil {
		http.Error(w, "this version of the console has no such file: reload the page", http.StatusNotFound)
		return
	}
	defer file.Close()
	var body io.Reader = file
	h := w.Header()
	if acceptsGzip(r.Header.Get("Accept-Encoding")) {
		h.Set("Content-Encoding", "gzip")
	} else if body, err = gzip.NewReader(file); err != nil {
		http.Error(w, name+": "+err.Error(), http.StatusInternalServerError)
		return
	}
	h.Set("Content-Type", contentTypes[path.Ext(name)])
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	h.Set("Vary", "Accept-Encoding")
	_, _ = io.Copy(w, body) // fails when the client left
}

// acceptsGzip reports whether header names gzip with a weight above 0 (RFC 9110, 12.5.3).
func acceptsGzip(header string) bool {
	for item := range strings.SplitSeq(strings.ToLower(header), ",") {
		coding, weight, weighted := strings.Cut(strings.ReplaceAll(item, " ", ""), ";q=")
		if coding == "gzip" {
			q, _ := strconv.ParseFloat(weight, 64) // a malformed weight counts as 0
			return !weighted || q > 0
		}
	}
	return false
}
