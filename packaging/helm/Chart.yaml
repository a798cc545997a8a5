apiVersion: v2
name: likewise
description: One region of Likewise, a like counter for many regions
type: application
kubeVersion: ">=1.25.0-0"
# packaging/build replaces both versions with the version in pom.xml.
version: 0.0.0
appVersion: latest
annotations:
  licenses: Apache-2.0
