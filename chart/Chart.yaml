apiVersion: v2
name: kubectl-zk
description: An Apache ZooKeeper ensemble that kubectl-zk creates and changes safely, without an operator
type: application
# hack/release-chart replaces both versions with that of the plugin.
version: 0.0.0
appVersion: 0.0.0
keywords: [zookeeper]
