// Memoizes a function of one immutable object. The result is garbage-collected with the object.

export function kept<K extends WeakKey, T>(make: (about: K) => T): (about: K) => T {
  const made = new WeakMap<K, { readonly value: T }>();
  return (about) => {
    const known = made.get(about);
    if (known !== undefined) return known.value;
    const value = make(about);
    made.set(about, { value });
    return value;
  };
}
