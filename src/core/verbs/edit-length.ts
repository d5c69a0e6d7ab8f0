// The value of `for`, which makes an edit last only for a time.

/** Reads `for` from the arguments of a verb that edits. */
export const lengthArgument = (args: unknown): number | undefined => (args as { readonly for?: number }).for;
