// A bounded cache of promises, which drops the least recently used and keeps no failure.

export type Cache<T> = (key: string, make: () => Promise<T>, weight?: number) => Promise<T>;

export function makeCache<T>(maxWeight: number): Cache<T> {
  const entries = new Map<string, { readonly value: Promise<T>; readonly weight: number }>();
  let total = 0;
  const drop = (key: string): void => {
    total -= entries.get(key)?.weight ?? 0;
    entries.delete(key);
  };
  return (key, make, weight = 1) => {
    const cached = entries.get(key);
    if (cached === undefined && weight > maxWeight) return make();
    const entry = cached ?? { value: make(), weight };
    if (cached === undefined) entry.value.catch(() => drop(key));
    drop(key);
    entries.set(key, entry);
    total += entry.weight;
    while (total > maxWeight) drop(entries.keys().next().value ?? key);
    return entry.value;
  };
}
