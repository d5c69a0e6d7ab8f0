// Orders changes for people. A change or deletion can break what runs, so it comes before new objects.

/** Only for display: the plan keeps the order of its calls. */
export function existingFirst<T extends object>(changes: readonly T[]): readonly T[] {
  return changes.toSorted((a, b) => Number(isCreation(a)) - Number(isCreation(b)));
}

export const isCreation = (change: object): boolean => "operation" in change && change.operation === "create";
