apiVersion: v2
name: fastdp
description: Connects the pods of all nodes into one network, forwarded by the kernel; takes the place of Weave Net
type: application
version: 0.7.0
appVersion: 0.7.0
