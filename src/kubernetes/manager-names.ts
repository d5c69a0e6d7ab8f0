// Recognizes controllers and tools by the field manager names that they give themselves. Any client can give any name.
import type { Claim } from "./gitops/claimed-owners.ts";

const gitOpsManagers: readonly (readonly [RegExp, Claim["kind"]])[] = [
  [/^argocd(-|$)/, "argo"],
  [/^kustomize-controller$/, "kustomization"],
  [/^helm-controller$/, "helmRelease"],
];

/** The kind of app whose controller has this name. */
export const appKindOfManager = (manager: string): Claim["kind"] | null =>
  gitOpsManagers.find(([pattern]) => pattern.test(manager))?.[1] ?? null;

/** Helm's library takes the name of the program that it is part of. */
export const isHelmManager = (manager: string): boolean =>
  /^(helm(\d|\.exe|file|_.*|-v?\d.*)?|terraform-provider-helm.*|pulumi-kubernetes.*)$/i.test(manager);

const controllers = [
  /^kube-(controller-manager|apiserver|scheduler|addon-manager)$/,
  /^(kubelet|k3s|rke2|deploy@.*|cloud-controller-manager|cluster-autoscaler|karpenter|cluster-proportional-autoscaler)$/,
  /^(keda|vpa|cert-manager|external-secrets|sealed-secrets|secrets-store-csi|trust-manager|vault-secrets-operator)\b/,
  /^(rollouts-controller|argo-rollouts|flagger|reloader|kyverno|pilot-discovery|istiod|nginx-ingress-controller)\b/i,
  /^(openshift-controller-manager|service-ca-operator|prometheusoperator)$/i,
];

/**
 * Whether it is a well-known controller, whose writes are expected. Helm is not one, because it is expected to write
 * only its own objects.
 */
export const isControllerManager = (manager: string): boolean =>
  appKindOfManager(manager) !== null || controllers.some((pattern) => pattern.test(manager));

/** Kubebuilder calls each operator's program `manager`. `pod_nanny` is Kubernetes' addon-resizer. */
export const isOperatorManager = (manager: string): boolean => /operator|^manager$|^pod_nanny$/i.test(manager);

/** A tool that people use by hand. Browsers and Lens give the first word of their user agent. */
export const isInteractiveManager = (manager: string): boolean =>
  /^(kubectl|k9s|oc|dashboard|headlamp|lens|node-fetch|mozilla|curl|GoogleCloudConsole)\b/i.test(manager);
