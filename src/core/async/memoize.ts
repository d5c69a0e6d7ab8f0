// Memoizes a function of one immutable object. The result is garbage-collected with the object.

export function memoizeWeak<K extends WeakKey, T>(make: (key: K) => T): (key: K) => T {
  const cache = new WeakMap<K, { readonly value: T }>();
  return (key) => {
    const cached = cache.get(key);
    if (cached !== undefined) return cached.value;
    const value = make(key);
    cache.set(key, { value });
    return value;
  };
}
