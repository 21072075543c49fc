package rpc

import "testing"

func TestDeclines(t *testing.T) {
	for _, c := range []struct {
		rollcall bool
		response string
		code     int
		text     string
		want     bool
	}{
		{true, "ErrorResponse", 500, "no leader", true},
		{true, "ErrorResponse", 500, "internal error", false},
		{true, "ConfigPublishResponse", 500, "outcome unknown", false},
		{true, "ConfigRemoveResponse", 500, "the configuration service needs feature level 8: upgrade all members", true},
		{false, "ErrorResponse", 500, "java.sql.SQLException", false},
		{false, "ErrorResponse", 300, "Server is starting, please try later.", true},
		{false, "ErrorResponse", 301, "Connection is unregistered.", true},
		{false, "ConfigPublishResponse", 500, "Cas publish fail, server md5 may have changed.", true},
	} {
		if got := declines(c.rollcall, c.response, message{ErrorCode: c.code, Message: c.text}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
