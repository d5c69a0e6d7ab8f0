// Looks up a key that may come from outside, so that `constructor` or `__proto__` finds nothing.

export const getOwn = <T>(record: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;
