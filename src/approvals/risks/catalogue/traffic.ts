// Risk catalogue entries for network controllers: gateways, meshes, network policies, addresses and DNS.
import type { Controller } from "./controller.ts";

export const trafficControllers: readonly Controller[] = [
  {
    name: "Gateway API",
    groups: ["gateway.networking.k8s.io", "gateway.networking.x-k8s.io"],
    kinds: {
      entrance: "Gateway ListenerSet XListenerSet HTTPRoute GRPCRoute TLSRoute TCPRoute UDPRoute",
      traffic: "ReferenceGrant BackendTLSPolicy XMesh XBackend",
      nothing: "GatewayClass BackendLBPolicy XBackendTrafficPolicy",
    },
  },
  {
    name: "Istio",
    groups: ["networking.istio.io", "security.istio.io", "telemetry.istio.io", "extensions.istio.io"],
    kinds: {
      entrance: "Gateway VirtualService",
      traffic:
        "DestinationRule ServiceEntry Sidecar WorkloadEntry WorkloadGroup AuthorizationPolicy PeerAuthentication RequestAuthentication",
      nodes: "EnvoyFilter WasmPlugin",
      nothing: "ProxyConfig Telemetry",
    },
  },
  {
    name: "Linkerd",
    groups: ["policy.linkerd.io", "linkerd.io"],
    kinds: {
      traffic:
        "Server ServerAuthorization AuthorizationPolicy MeshTLSAuthentication NetworkAuthentication EgressNetwork HTTPRoute",
      nothing: "HTTPLocalRateLimitPolicy ServiceProfile",
    },
  },
  {
    name: "Traefik",
    groups: ["traefik.io", "traefik.containo.us"],
    kinds: {
      entrance: "IngressRoute IngressRouteTCP IngressRouteUDP",
      traffic: "Middleware MiddlewareTCP TraefikService TLSOption TLSStore ServersTransport ServersTransportTCP",
    },
  },
  {
    name: "Contour",
    groups: ["projectcontour.io"],
    kinds: {
      entrance: "HTTPProxy",
      traffic: "ExtensionService TLSCertificateDelegation ContourConfiguration",
      pods: "ContourDeployment",
    },
  },
  {
    name: "Kong",
    groups: ["configuration.konghq.com"],
    kinds: {
      entrance: "TCPIngress UDPIngress KongIngress",
      traffic: "KongUpstreamPolicy KongConsumer KongConsumerGroup",
      nodes: "KongPlugin KongClusterPlugin KongCustomEntity",
      nothing: "IngressClassParameters KongLicense KongVault",
    },
  },
  {
    name: "Emissary-ingress",
    groups: ["getambassador.io"],
    kinds: {
      entrance: "Mapping TCPMapping Host Listener",
      traffic: "AuthService Filter FilterPolicy Module TLSContext",
      nothing:
        "RateLimit RateLimitService LogService TracingService DevPortal ConsulResolver KubernetesEndpointResolver KubernetesServiceResolver",
    },
  },
  {
    name: "NGINX Ingress Controller",
    groups: ["k8s.nginx.org"],
    kinds: { entrance: "VirtualServer VirtualServerRoute TransportServer GlobalConfiguration", traffic: "Policy" },
  },
  {
    name: "Envoy Gateway",
    groups: ["gateway.envoyproxy.io"],
    kinds: {
      traffic: "SecurityPolicy ClientTrafficPolicy BackendTrafficPolicy Backend HTTPRouteFilter",
      nodes: "EnvoyProxy EnvoyPatchPolicy EnvoyExtensionPolicy",
    },
  },
  {
    name: "Cilium",
    groups: ["cilium.io"],
    kinds: {
      traffic:
        "CiliumNetworkPolicy CiliumClusterwideNetworkPolicy CiliumCIDRGroup CiliumEgressGatewayPolicy CiliumLocalRedirectPolicy CiliumLoadBalancerIPPool CiliumL2AnnouncementPolicy CiliumBGPAdvertisement CiliumBGPClusterConfig CiliumBGPPeerConfig CiliumBGPPeeringPolicy CiliumBGPNodeConfigOverride CiliumExternalWorkload",
      nodes: "CiliumEnvoyConfig CiliumClusterwideEnvoyConfig CiliumNodeConfig",
      nothing: "CiliumBGPNodeConfig CiliumEndpoint CiliumEndpointSlice CiliumIdentity CiliumNode CiliumPodIPPool",
    },
  },
  {
    name: "Calico",
    groups: ["projectcalico.org", "crd.projectcalico.org", "operator.tigera.io"],
    kinds: {
      traffic:
        "NetworkPolicy GlobalNetworkPolicy NetworkSet GlobalNetworkSet Tier Profile HostEndpoint BGPConfiguration BGPFilter BGPPeer IPPool FelixConfiguration",
      nodes: "Installation APIServer ImageSet",
      nothing:
        "StagedNetworkPolicy StagedGlobalNetworkPolicy StagedKubernetesNetworkPolicy BlockAffinity CalicoNodeStatus ClusterInformation IPAMBlock IPAMConfiguration IPAMHandle IPReservation KubeControllersConfiguration TigeraStatus",
    },
  },
  {
    name: "MetalLB",
    groups: ["metallb.io"],
    kinds: {
      traffic: "IPAddressPool AddressPool L2Advertisement BGPAdvertisement BGPPeer",
      nothing: "BFDProfile Community",
    },
  },
  { name: "ExternalDNS", groups: ["externaldns.k8s.io"], kinds: { entrance: "DNSEndpoint" } },
  {
    name: "AWS Load Balancer Controller and VPC CNI",
    groups: ["elbv2.k8s.aws", "vpcresources.k8s.aws", "crd.k8s.amazonaws.com"],
    kinds: {
      entrance: "TargetGroupBinding IngressClassParams",
      traffic: "SecurityGroupPolicy ENIConfig",
      nothing: "CNINode",
    },
  },
  {
    name: "GKE networking",
    groups: ["networking.gke.io", "cloud.google.com"],
    kinds: {
      entrance: "ServiceAttachment",
      traffic: "BackendConfig FrontendConfig GCPBackendPolicy GCPGatewayPolicy FQDNNetworkPolicy",
      nodes: "ComputeClass GCPTrafficExtension GCPRoutingExtension GCPWasmPlugin",
      nothing: "ManagedCertificate HealthCheckPolicy NetworkLogging",
    },
  },
  {
    name: "Tailscale",
    groups: ["tailscale.com"],
    kinds: {
      entrance: "Connector ProxyGroup",
      pods: "ProxyClass Recorder PeerRelay",
      traffic: "DNSConfig ProxyGroupPolicy Tailnet",
    },
  },
];
