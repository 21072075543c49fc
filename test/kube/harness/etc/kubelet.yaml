kind: KubeletConfiguration
apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  x509: {clientCAFile: /run/node/cert.pem}
clusterDNS: [10.77.0.1]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /var/lib/volume-plugins

# The kubelet is not the host's root, and takes the host as it is.
featureGates:
  KubeletInUserNamespace: true
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
localStorageCapacityIsolation: false
oomScoreAdj: 0

# A full disk of the host must not evict pods, or delete images that cannot be pulled again.
evictionHard:
  nodefs.available: 0%
imageGCHighThresholdPercent: 100
