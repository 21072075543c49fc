apiVersion: v2
name: rollcall
description: A service registry for fleets that speak Nacos
version: 0.1.0
