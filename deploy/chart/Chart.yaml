apiVersion: v2
name: felix
description: A Felix cluster of control planes and brokers
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.25.0-0"
