# With three replicas, one may be unavailable.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: torus-lab
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: torus-lab
