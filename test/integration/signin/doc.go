// Package signin tests company sign-in on clusters in one process, against slapd and a stand-in for a provider.
package signin
