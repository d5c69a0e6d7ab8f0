// Names the way out for an object whose Argo CD app the bot does not find.

export const unmappedHint =
  "If Argo CD runs in another cluster or has another address for this one, the bot's admin must map that under “argoCd” in the configuration. See “countersign doctor”.";
