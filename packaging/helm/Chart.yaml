apiVersion: v2
name: likewise
description: One region of Likewise, a like counter for many regions
type: application
kubeVersion: ">=1.25.0-0"
version: 1.0.0-rc.2
appVersion: 1.0.0-rc.2
annotations:
  licenses: Apache-2.0
