apiVersion: v2
name: zookeeper
description: A test chart with the names, labels, paths and ports of bitnami's, for the test bed's image.
version: 0.1.0
