// Risk catalogue entries for security controllers: certificates, Secrets, admission and permissions.
import type { Controller } from "./controller.ts";

export const guardControllers: readonly Controller[] = [
  {
    name: "cert-manager",
    groups: ["cert-manager.io", "acme.cert-manager.io", "trust.cert-manager.io"],
    kinds: {
      certificates: "Issuer ClusterIssuer Bundle",
      secrets: "Certificate",
      nothing: "CertificateRequest Order Challenge",
    },
  },
  {
    name: "External Secrets Operator",
    groups: ["external-secrets.io", "generators.external-secrets.io"],
    kinds: {
      secrets: "*",
    },
  },
  { name: "Sealed Secrets", groups: ["bitnami.com"], kinds: { secrets: "SealedSecret" } },
  {
    name: "Secrets Store CSI Driver",
    groups: ["secrets-store.csi.x-k8s.io"],
    kinds: { secrets: "SecretProviderClass", nothing: "SecretProviderClassPodStatus" },
  },
  {
    name: "Vault Secrets Operator",
    groups: ["secrets.hashicorp.com"],
    kinds: { secrets: "*" },
  },
  {
    name: "Kyverno",
    groups: ["kyverno.io", "policies.kyverno.io"],
    kinds: { admission: "*" },
  },
  {
    name: "Gatekeeper",
    groups: [
      "templates.gatekeeper.sh",
      "constraints.gatekeeper.sh",
      "mutations.gatekeeper.sh",
      "expansion.gatekeeper.sh",
      "externaldata.gatekeeper.sh",
      "config.gatekeeper.sh",
    ],
    kinds: { admission: "*" },
  },
  {
    name: "OpenShift",
    groups: [
      "security.openshift.io",
      "authorization.openshift.io",
      "user.openshift.io",
      "oauth.openshift.io",
      "route.openshift.io",
      "apps.openshift.io",
      "build.openshift.io",
      "machineconfiguration.openshift.io",
    ],
    kinds: {
      rights:
        "SecurityContextConstraints Role ClusterRole RoleBinding ClusterRoleBinding RoleBindingRestriction User Group Identity UserIdentityMapping OAuthClient OAuthClientAuthorization",
      entrance: "Route",
      pods: "DeploymentConfig Build BuildConfig",
      nodes: "MachineConfig MachineConfigPool KubeletConfig ContainerRuntimeConfig ControllerConfig",
    },
  },
  {
    name: "Capsule",
    groups: ["capsule.clastix.io"],
    kinds: {
      rights: "Tenant TenantOwner CapsuleConfiguration ProxySetting GlobalProxySettings",
      elsewhere: "TenantResource GlobalTenantResource",
      nothing: "ResourcePool ResourcePoolClaim",
    },
  },
];
