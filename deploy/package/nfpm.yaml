# The Debian package. scripts/release.sh sets the variables; paths start at the root of the repository.
name: rollcall
version: ${ROLLCALL_VERSION}
arch: ${ARCH}
section: net
maintainer: The rollcall authors
description: |
  service registry and configuration service for Nacos clients
  One static binary. The nodes agree on every registration through Raft.
recommends: [ca-certificates]
contents:
  - src: ${BINARY}
    expand: true
    dst: /usr/bin/rollcall
    file_info: {mode: 0755}
  - src: ${NOTICES}/*
    expand: true
    dst: /usr/share/doc/rollcall/
    file_info: {mode: 0644}
  - src: deploy/systemd/rollcall.service
    dst: /usr/lib/systemd/system/rollcall.service
    file_info: {mode: 0644}
  - src: deploy/systemd/rollcall.env
    dst: /etc/rollcall/rollcall.env
    type: config|noreplace
    file_info: {mode: 0600} # may hold the credentials of S3
scripts:
  postinstall: deploy/package/postinst
  preremove: deploy/package/prerm
