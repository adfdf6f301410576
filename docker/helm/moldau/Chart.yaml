apiVersion: v2
name: moldau
description: An event-streaming broker that speaks the Apache Kafka protocol
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
# Node ids come from the pod-index label.
kubeVersion: ">=1.28.0-0"
