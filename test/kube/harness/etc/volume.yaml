---
kind: PersistentVolume
apiVersion: v1
metadata:
  name: NAME
spec:
  storageClassName: folders
  accessModes: [ReadWriteOnce]
  capacity: {storage: 100Gi}
  local: {path: /var/lib/volumes/NAME}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [kube]}]
