package main

// Public root certificates for a system that has none, such as the container image. A system's own
// roots, and those of SSL_CERT_FILE, take their place.
import _ "golang.org/x/crypto/x509roots/fallback"
