kind: Config
apiVersion: v1
clusters:
  - name: kube
    cluster: {server: "https://10.77.0.1:6443", certificate-authority: /run/node/cert.pem}
users:
  - name: admin
    user: {client-certificate: /run/node/cert.pem, client-key: /run/node/key.pem}
contexts:
  - name: kube
    context: {cluster: kube, user: admin, namespace: default}
current-context: kube
