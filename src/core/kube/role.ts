// Names the role under which a verb writes.

/** The verb in kebab-case: `set image` → `set-image`. */
export function roleForVerb(verb: string): string {
  return verb.replaceAll(" ", "-");
}
