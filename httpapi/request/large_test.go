package request

import (
	"mime/multipart"
	"slices"
	"strings"
	"testing"
)

// Any text comes through as a file, and is no trouble as a whole body. A form that is cut off is refused.
func FuzzMultipart(f *testing.F) {
	f.Add("PK\x03\x04\xff\r\n--")
	f.Add("--edge\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\nb\r\n--edge--\r\n")
	f.Fuzz(func(t *testing.T, text string) {
		_ = new(Params).parseMultipart(text, "multipart/form-data; boundary=edge")
		var body strings.Builder
		w := multipart.NewWriter(&body)
		file, _ := w.CreateFormFile("file", "a.zip")
		file.Write([]byte(text))
		w.WriteField("policy", "SKIP")
		w.Close()
		var p Params
		if err := p.parseMultipart(body.String(), w.FormDataContentType()); err != nil || !slices.Equal(p.list, []param{{"file", text}, {"policy", "SKIP"}}) {
			t.Fatalf("got %q, %v", p.list, err)
		}
		if new(Params).parseMultipart(body.String()[:body.Len()-10], w.FormDataContentType()) == nil {
			t.Fatal("a form without its end was taken")
		}
	})
}
