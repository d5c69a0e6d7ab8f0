// The parts of Zod that the schemas of answers are made of. `answer-schema.ts` loads this file with the first answer.

import {
  array,
  boolean,
  discriminatedUnion,
  extend,
  literal,
  minLength,
  nullable,
  nullish,
  number,
  object,
  optional,
  pipe,
  positive,
  regex,
  string,
  transform,
  unknown,
  type ZodMiniType,
} from "zod/mini";

export const z = {
  array,
  boolean,
  discriminatedUnion,
  extend,
  literal,
  nullable,
  nullish,
  number,
  object,
  optional,
  pipe,
  regex,
  string,
  transform,
  unknown,
  /** A number that names something, such as an issue. */
  id: () => number().check(positive()),
  nonEmpty: () => string().check(minLength(1)),
  /** A time in ISO 8601, read as milliseconds since 1970. `number` rejects the NaN of any other text. */
  timeMs: () => pipe(pipe(string(), transform(Date.parse)), number()),
  /** Programs in Go write an empty list as null. */
  listOrNull: <T>(item: ZodMiniType<T>) =>
    pipe(
      nullable(array(item)),
      transform((list) => list ?? []),
    ),
};
