# Pod DNS names, by which nodes address each other. Peers dial a node before it is ready, so unready pods have names too.
apiVersion: v1
kind: Service
metadata:
  name: torus-lab
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: torus-lab
  ports:
    - name: ring
      port: 8440
      targetPort: ring
---
# The nodes that are on the ring: for clients, and for joining nodes that need a contact.
apiVersion: v1
kind: Service
metadata:
  name: torus-lab-ready
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: torus-lab
  ports:
    - name: ring
      port: 8440
      targetPort: ring
