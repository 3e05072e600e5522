apiVersion: v2
name: shop
description: An application that is ready only while ZooKeeper answers
version: 1.0.0
dependencies:
  - name: kubectl-zk
    version: 0.0.0
    alias: zookeeper
    condition: zookeeper.enabled
