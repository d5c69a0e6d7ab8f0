// Types for promotion: the order of environments, and a rule's condition on the health of images.

export interface PromotionConfig {
  /** The environments in order. Each takes its images from the one before it. */
  readonly environments: readonly string[];
  /** Each entry maps environments to their name for one namespace. */
  readonly namespaces: readonly Readonly<Record<string, string>>[];
}

export const noPromotion: PromotionConfig = { environments: [], namespaces: [] };

export interface HealthCondition {
  /** The environment in which the images must have been healthy. */
  readonly in: string;
  readonly forMs: number;
}

/** Returns null for the first environment, and for one that is not listed. */
export function environmentBefore({ environments }: PromotionConfig, environment: string): string | null {
  return environments[environments.indexOf(environment) - 1] ?? null;
}

/** Translates `namespace` from the environment `of` to its name in the environment `other`. */
export function translateNamespace(
  { namespaces }: PromotionConfig,
  other: string,
  { namespace, of }: { readonly namespace: string; readonly of: string },
): string {
  return namespaces.find((names) => names[of] === namespace)?.[other] ?? namespace;
}
