// A value under the policy in force, and under the offered one.

export type Pair<T> = readonly [before: T, after: T];

export const both = <T, U>(pair: Pair<T>, map: (value: T, side: 0 | 1) => U): Pair<U> => [
  map(pair[0], 0),
  map(pair[1], 1),
];

export const isSame = ([before, after]: Pair<unknown>): boolean => JSON.stringify(before) === JSON.stringify(after);
