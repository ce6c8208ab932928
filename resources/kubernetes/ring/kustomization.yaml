apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml
# The number of nodes. Change it here: the next `apply` would undo a `kubectl scale`.
replicas:
  - name: torus-lab
    count: 3
images:
  - name: torus-lab
    newName: registry.example/torus-lab
    newTag: 0.10.0
