kind: KubeProxyConfiguration
apiVersion: kubeproxy.config.k8s.io/v1alpha1
clientConnection:
  kubeconfig: /run/node/kubeconfig
clusterCIDR: 10.77.0.0/22

# Zero leaves a setting of the kernel as it is. Only the host's root could change these.
oomScoreAdj: 0
conntrack:
  maxPerCore: 0
  tcpCloseWaitTimeout: 0s
  tcpEstablishedTimeout: 0s
