apiVersion: v2
name: kv-etcd
description: A cluster of KV Server's command, which replaces etcd and runs itself
type: application
version: 0.5.0
kubeVersion: ">=1.30.0-0"
