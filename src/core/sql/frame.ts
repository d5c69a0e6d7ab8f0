// What a script says around its statements: BEGIN, SET and its end. The bot sends none of it, but does what it asks.

export type SqlIsolation = "READ COMMITTED" | "REPEATABLE READ" | "SERIALIZABLE";

export interface SqlFrame {
  readonly isolation?: SqlIsolation;
  readonly hasBegin: boolean;
  readonly endsInRollback: boolean;
  readonly sets: readonly SqlSet[];
}

export interface SqlSet {
  /** In lower case. */
  readonly name: string;
  /** Several for a list. None for RESET and DEFAULT. */
  readonly values: readonly string[];
  readonly line: number;
  /** Where it stands, compared with the statements that run. */
  readonly place: "before" | "between" | "after";
}
