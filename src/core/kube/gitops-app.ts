// Types for GitOps apps: Argo CD Applications, and Flux Kustomizations and HelmReleases.

export const appKinds = {
  argo: { group: "argoproj.io", resource: "applications" },
  kustomization: { group: "kustomize.toolkit.fluxcd.io", resource: "kustomizations" },
  helmRelease: { group: "helm.toolkit.fluxcd.io", resource: "helmreleases" },
} as const;

export const gitRepositories = { group: "source.toolkit.fluxcd.io", resource: "gitrepositories" } as const;
export const artifactGenerators = { group: "source.extensions.fluxcd.io", resource: "artifactgenerators" } as const;

export const imageUpdaters = { group: "argocd-image-updater.argoproj.io", resource: "imageupdaters" } as const;

export const appResources = Object.values(appKinds).map(({ group, resource }) => `${resource}.${group}`);

/** The states of an app, the worst first. */
export const appStates = ["failing", "out of sync", "unknown", "suspended", "syncing", "in sync"] as const;

/** The fields of an app that lists keep. */
export type AppRow = {
  readonly namespace: string;
  readonly name: string;
  readonly state: (typeof appStates)[number];
  readonly why: string;
  readonly revision: string;
};

/** The most apps that are read of one kind in one cluster. */
export const maxApps = 10_000;

/** An object that an app deploys. An empty kind and name match anything in the namespace. */
export interface Deployed {
  readonly namespace: string | null;
  /** As the policy names it: `deployment.apps`. */
  readonly kind: string;
  readonly name: string;
  /** It is in another cluster, and the bot can't tell which. */
  readonly isRemote?: true;
  /** Both are set if it is in a cluster that the configuration maps the app's destination to. */
  readonly cluster?: string;
  readonly environment?: string;
}
