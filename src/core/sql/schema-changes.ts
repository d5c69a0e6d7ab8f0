// Types for what a transaction did to the schema, as its catalog tells before COMMIT.

export interface SchemaChange {
  /** `recreated`: dropped, and created again under the same name. */
  readonly kind: "created" | "changed" | "recreated" | "dropped";
  /** Such as “column public.orders.note”. */
  readonly object: string;
  /** What differs in a changed object, such as “owner” or “default”. Never a value. */
  readonly aspects: readonly string[];
}

export type SchemaComparison =
  | {
      readonly kind: "compared";
      readonly changes: readonly SchemaChange[];
      /** Those that it wrote to, and whose rows the bot can't compare. */
      readonly otherCatalogs: readonly string[];
    }
  /** It wrote to the catalog. `why` is a sentence. */
  | { readonly kind: "unknown"; readonly why: string };

export interface SchemaReport {
  readonly comparison: SchemaComparison;
  /** The lines of the DO blocks that changed neither the schema nor a row. */
  readonly idleBlocks: readonly number[];
  /** The lines of the DO blocks whose counted rows an exception handler may have taken back. */
  readonly catchingBlocks: readonly number[];
  /** On the tables that it worked on. */
  readonly invalidIndexes: readonly string[];
}
