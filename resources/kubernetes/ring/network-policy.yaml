# Nodes may reach only each other and DNS. Client pods in the namespace need the label torus-lab/client: "true".
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: torus-lab
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: torus-lab
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: torus-lab
        - podSelector:
            matchLabels:
              torus-lab/client: 'true'
      ports:
        - port: 8440
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: torus-lab
      ports:
        - port: 8440
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              k8s-app: kube-dns
      ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
