# The ring with TLS and its own certificate authority. Kubelet probes cannot use TLS, so they only check that the port is open.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../ring
patches:
  - target:
      kind: StatefulSet
      name: torus-lab
    path: tls.yaml
