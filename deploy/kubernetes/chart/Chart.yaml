apiVersion: v2
name: rollcall
description: A service registry and configuration service for Nacos clients
version: 1.5.0
appVersion: "1.5.0"
