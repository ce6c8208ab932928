apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: torus-lab
spec:
  serviceName: torus-lab
  replicas: 3
  # Scale one pod at a time, so that a leaving node can hand its keys to the remaining ones.
  podManagementPolicy: OrderedReady
  selector:
    matchLabels:
      app.kubernetes.io/name: torus-lab
  template:
    metadata:
      labels:
        app.kubernetes.io/name: torus-lab
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Must exceed the preStop delay plus --leave-within.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: torus-lab
      containers:
        - name: node
          image: torus-lab
          command: [node, /app/resources/kubernetes/start.mjs]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Change these two if the cluster domain is not cluster.local.
            - name: RING_DOMAIN
              value: torus-lab.$(POD_NAMESPACE).svc.cluster.local
            - name: READY_SERVICE
              value: torus-lab-ready.$(POD_NAMESPACE).svc.cluster.local
            - name: RING_PORT
              value: '8440'
          args:
            - --listen=$(POD_NAME).$(RING_DOMAIN):$(RING_PORT)
            - --peers=*.$(RING_DOMAIN)
            - --ring-secret=/secrets/ring/secret
            - --data=/data/ring
            - --replicas=3
            - --leave-within=60s
          ports:
            - name: ring
              containerPort: 8440
          startupProbe:
            grpc:
              port: 8440
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            grpc:
              port: 8440
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            grpc:
              port: 8440
              service: ready
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Gives clients time to switch to another ready node. Then SIGTERM makes the node leave the ring.
              exec:
                command: [sleep, '5']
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
            - name: data
              mountPath: /data
            - name: ring-secret
              mountPath: /secrets/ring
              readOnly: true
      volumes:
        - name: ring-secret
          secret:
            secretName: torus-lab-ring
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 2Gi
