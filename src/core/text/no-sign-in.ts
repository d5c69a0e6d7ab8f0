// The hint that takes the place of `/ops login` where no sign-in is configured.

export const noSignInHint =
  "This bot has no sign-in. Its admin must run countersign doctor, which says what to change.";
