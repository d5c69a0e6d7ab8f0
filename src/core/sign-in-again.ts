// The shared instructions for a person whose groups have expired.

export const signInAgainHint = "To sign in again, type `/ops login`";

/** Goes before the hint of a refusal that may have another cause. */
export const expiredGroupsHint = `Your groups have expired, which may be why. ${signInAgainHint}.`;
