// What follows from a value that never changes is worked out once, and forgotten with it.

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
