package configapi

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
)

// Header values that all responses share.
var (
	typeText = []string{"text/plain;charset=UTF-8"}
	noStore  = []string{"no-cache,no-store"}
)

const absentText = "config data not exist"

// read is the content that the caller gets for the request's key, nil if it is absent for certain.
func (c call) read() (*config.Version, *config.Config, error) {
	// For this route alone Nacos takes either name of the namespace.
	e, err := c.entryIn(cmp.Or(c.param(c.names().namespace), c.param("namespaceId"), c.param("tenant")))
	if err != nil {
		return nil, nil, err
	}
	tag := c.param("tag")
	if tag != "" {
		if err := (&config.Op{Action: config.Delete, Key: e.Key(), Gray: config.Tag(tag)}).Validate(); err != nil {
			return nil, nil, err
		}
	}
	client := c.client()
	v, stored, err := e.Read(c.Context(), &client)
	if tag != "" && v != nil && v == stored.Formal { // unlike the header, the parameter does not fall back
		return e.ReadNamed(c.Context(), config.Tag(tag).Name)
	}
	return v, stored, err
}

// content is the read of v1 and v2.
func content(c call) error {
	v, stored, err := c.read()
	switch {
	case err != nil:
		return err
	case v == nil && c.V2:
		return envelope.Failure(http.StatusNotFound, envelope.CodeNotFound, absentText)
	case v == nil:
		return c.Text(http.StatusNotFound, absentText+"\n")
	case !c.V2:
		describe(c.Gin.Writer.Header(), v, stored)
		c.sendText(v.Content)
		return nil
	}
	const around = 64
	if err := c.ReserveBuffer(jsonwrite.Size(v.Content) + around); err != nil {
		return err
	}
	describe(c.Gin.Writer.Header(), v, stored)
	return c.JSON(append(encode.AppendString(envelope.Begin(c.exchange), v.Content), '}'))
}

// describe sets the headers of a content, spelled as Nacos spells them.
func describe(h http.Header, v *config.Version, stored *config.Config) {
	values := []string{v.MD5, stored.Type(), time.UnixMilli(v.Time).UTC().Format(http.TimeFormat)}
	h["Content-MD5"], h["Config-Type"], h["Last-Modified"] = values[0:1:1], values[1:2:2], values[2:]
	if key := v.EncryptedDataKey; key != "" {
		if !httpguts.ValidHeaderFieldValue(key) {
			key = url.QueryEscape(key)
		}
		h["Encrypted-Data-Key"] = []string{key}
	}
	switch v.Gray.Kind() {
	case config.ByAddress:
		h["isBeta"] = []string{"true"}
	case config.ByTag:
		h["tag"] = []string{url.QueryEscape(v.Gray.Rule)}
	}
}

// sendText responds with plain text, whatever the request accepts. It copies one piece at a time, so
// a client that reads a large content slowly holds no copy of it.
func (c call) sendText(text string) {
	c.Gin.Writer.Header()["Content-Length"] = []string{strconv.Itoa(len(text))}
	c.Head(http.StatusOK, typeText)
	for text != "" {
		size := min(len(text), encode.Short)
		c.Out, text = append(c.Buffer(), text[:size]...), text[size:]
		if _, err := c.Gin.Writer.Write(c.Out); err != nil {
			return // the client left
		}
	}
}

// queryResponse is Nacos' ConfigQueryResponse.
type queryResponse struct {
	ResultCode       int     `json:"resultCode"`
	ErrorCode        int     `json:"errorCode"`
	Message          *string `json:"message"`
	RequestID        *string `json:"requestId"`
	Content          string  `json:"content"`
	EncryptedDataKey string  `json:"encryptedDataKey"`
	ContentType      string  `json:"contentType"`
	MD5              string  `json:"md5"`
	LastModified     int64   `json:"lastModified"`
	Tag              *string `json:"tag"`
	Beta             bool    `json:"beta"`
	Success          bool    `json:"success"`
}

// clientContent is the read of v3's client API, which says "absent" with status 200.
func clientContent(c call) error {
	v, stored, err := c.read()
	if err != nil {
		return err
	}
	if v == nil {
		return request.Answer(c.exchange, result{Code: envelope.CodeNotFound, Message: new("resource not found")})
	}
	response := queryResponse{
		ResultCode: http.StatusOK, Success: true, Content: v.Content, EncryptedDataKey: v.EncryptedDataKey,
		ContentType: stored.Type(), MD5: v.MD5, LastModified: v.Time, Beta: v.Gray.Kind() == config.ByAddress,
	}
	if v.Gray.Kind() == config.ByTag {
		response.Tag = new(url.QueryEscape(v.Gray.Rule))
	}
	return c.respond(response)
}
