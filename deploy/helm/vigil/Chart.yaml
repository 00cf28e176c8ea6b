apiVersion: v2
name: vigil
description: A Redis-compatible data store, as a Sentinel group or a cluster
type: application
version: 0.1.0
appVersion: 0.1.0
