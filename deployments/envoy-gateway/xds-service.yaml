# Lets coordinators in other Kubernetes clusters read this Envoy Gateway's rate limit rules. The port requires a client
# certificate of Envoy Gateway's CA. Add your cloud's annotation that keeps the load balancer inside of your network.
apiVersion: v1
kind: Service
metadata:
  name: envoy-gateway-rules
spec:
  type: LoadBalancer
  selector: {control-plane: envoy-gateway}
  ports:
    - {name: ratelimit, port: 18001}
