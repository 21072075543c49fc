package api

import (
	"errors"
	"fmt"
	"net/http"
)

// ErrPlainText says that a node has refused a request for its lack of TLS. Nothing was changed.
var ErrPlainText = errors.New("requires TLS")

// plainTextError names the remedy, and what the refusal came too late to protect.
func plainTextError(resp *http.Response) error {
	remedy := "pass --ca-file with the cluster's CA, or set ROLLCALL_CA_FILE, and leave http:// out of the address; " +
		"with a public CA, an https:// address is enough. rollcall login saves both"
	if resp.TLS != nil {
		remedy = "a proxy forwards to the node in plain text, and must use HTTPS"
	}
	err := fmt.Errorf("%s %w: %s", resp.Request.URL.Host, ErrPlainText, remedy)
	if _, _, hasPassword := resp.Request.BasicAuth(); hasPassword {
		return fmt.Errorf("%w\nThe password has already been sent unencrypted: if others can read this network, change it with rollcall accounts password", err)
	}
	if resp.Request.Header.Get("Authorization") != "" {
		return fmt.Errorf("%w\nThe token has already been sent unencrypted: if others can read this network, "+
			"end it with rollcall tokens revoke, or a login's with rollcall logout", err)
	}
	return err
}
