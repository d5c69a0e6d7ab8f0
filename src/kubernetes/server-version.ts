// Tells from the API server's version whether the bot supports it, and which of the newer features it has.

/** The bot asks a cluster for its own name by SelfSubjectReview, which is stable from 1.28. The chart has the same limit. */
export const oldestKubernetesMinor = 28;

/** null: the version can't be read. */
function isAtLeast(version: string, wantedMinor: number): boolean | null {
  const [, major, minor] = /^v(\d{1,3})\.(\d{1,3})/.exec(version) ?? [];
  if (major === undefined || minor === undefined) return null;
  return Number(major) > 1 || Number(minor) >= wantedMinor;
}

export const isTooOldKubernetes = (version: string): boolean => isAtLeast(version, oldestKubernetesMinor) === false;

/** ValidatingAdmissionPolicy is stable from 1.30. */
export const hasAdmissionPolicies = (version: string): boolean => isAtLeast(version, 30) === true;

/** KEP-5284, feature gate ConstrainedImpersonation: on from 1.36. null: the version can't be read. */
export const constrainsImpersonation = (version: string): boolean | null => isAtLeast(version, 36);
