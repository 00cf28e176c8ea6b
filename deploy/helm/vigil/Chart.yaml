apiVersion: v2
name: vigil
description: A Redis-compatible data store, as a group, a Sentinel deployment or a cluster
type: application
version: 0.11.0
appVersion: 0.11.0
