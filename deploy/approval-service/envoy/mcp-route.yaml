# Envoy AI Gateway asks ext-authz.ts about every request of this route. See docs/integrations/approval-service.md.
apiVersion: aigateway.envoyproxy.io/v1beta1
kind: MCPRoute
metadata:
  name: tools
spec:
  parentRefs:
    - { group: gateway.networking.k8s.io, kind: Gateway, name: agents }
  backendRefs:
    - { name: github, port: 8080 } # agents see its tools as github__NAME
  securityPolicy:
    oauth:
      issuer: https://login.example.com
      audiences: [https://mcp.example.com/mcp]
      protectedResourceMetadata:
        resource: https://mcp.example.com/mcp
    extAuth:
      http:
        backendRefs:
          - { name: countersign-ext-authz, port: 9002 } # a Service in front of one pod with ext-authz.ts
      bodyToExtAuth:
        maxRequestBytes: 65536 # without it the service sees no body, and refuses every POST
      failOpen: false
