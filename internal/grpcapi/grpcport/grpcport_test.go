package grpcport

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

func TestSettings_TheAddressIs1000AboveHTTP(t *testing.T) {
	for _, row := range []struct{ addr, http, want string }{
		{"", ":8848", ":9848"},
		{"", "10.0.0.1:8080", "10.0.0.1:9080"},
		{"", "[::1]:8848", "[::1]:9848"},
		{"", "127.0.0.1:0", "127.0.0.1:0"},
		{":7000", ":8848", ":7000"},
		{"off", ":8848", ""},
	} {
		s := Settings{Addr: row.addr, HTTPAddr: row.http}
		if got := s.Address(); got != row.want || s.Validate() != nil {
			t.Errorf("%+v: %q, %v", row, got, s.Validate())
		}
	}
}

func TestSettings_WhatCannotWorkIsNamed(t *testing.T) {
	for text, s := range map[string]Settings{
		`--grpc-addr "x"`:           {Addr: "x", HTTPAddr: ":8848"},
		`--http-addr ":65000"`:      {HTTPAddr: ":65000"},
		"--grpc-tls-key-file: both": {HTTPAddr: ":8848", TLS: tlsconf.Files{Cert: "c"}},
		"--grpc-tls-client-ca-file": {HTTPAddr: ":8848", TLS: tlsconf.Files{ClientCA: "c"}},
	} {
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%+v: %v", s, err)
		}
	}
	if !(Settings{TLS: tlsconf.Files{ClientCA: "c"}}).Strict() || (Settings{TLS: tlsconf.Files{Cert: "c"}}).Strict() {
		t.Error("plain text must be refused where a certificate is asked for, and there alone")
	}
}
