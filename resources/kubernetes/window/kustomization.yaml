apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - pod.yaml
images:
  - name: torus-lab
    newName: registry.example/torus-lab
    newTag: 0.10.0
