# Lets the API server accept the chart's Certificate. cert-manager does not run, so the scenario makes the Secret.
kind: CustomResourceDefinition
apiVersion: apiextensions.k8s.io/v1
metadata:
  name: certificates.cert-manager.io
spec:
  group: cert-manager.io
  scope: Namespaced
  names: {kind: Certificate, plural: certificates}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
