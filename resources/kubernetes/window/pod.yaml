# A lab window attached to the ring, for `kubectl port-forward`. It is not a ring member.
apiVersion: v1
kind: Pod
metadata:
  name: torus-lab-window
  labels:
    torus-lab/client: 'true'
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: lab
      image: torus-lab
      env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: NODE_ADDRESS
          value: torus-lab-0.torus-lab.$(POD_NAMESPACE).svc.cluster.local:8440
      command: [sh, -ec]
      args:
        - |
          TORUS_LAB_RING_TOKEN=$(torus-lab token --ring-secret /secrets/ring/secret --role admin)
          export TORUS_LAB_RING_TOKEN
          exec torus-lab attach "$NODE_ADDRESS" --port 8080 --no-open
      resources:
        requests:
          cpu: 100m
          memory: 256Mi
        limits:
          memory: 1536Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - name: ring-secret
          mountPath: /secrets/ring
          readOnly: true
  volumes:
    - name: ring-secret
      secret:
        secretName: torus-lab-ring
        defaultMode: 0440
