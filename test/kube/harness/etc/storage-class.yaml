kind: StorageClass
apiVersion: storage.k8s.io/v1
metadata:
  name: folders
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/no-provisioner
# A claim may then ask for more. A folder has no size, so nothing grows.
allowVolumeExpansion: true
