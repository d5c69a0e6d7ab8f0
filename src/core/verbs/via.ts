// The value of `--via`, which says whether an edit of what Helm owns patches the cluster or upgrades the release.

export type Via = "helm" | "cluster";

export const viaParam = "via";

/** Reads `--via` from the arguments of any verb. */
export const viaArgument = (args: unknown): Via | undefined => (args as { readonly via?: Via }).via;
