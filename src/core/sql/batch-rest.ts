// What is stored of stopped batches, so that another request can continue them.

/** The keys above `reached`, up to `last`. The fields are those of `Batches`. */
export interface BatchRest {
  readonly reached: readonly string[];
  readonly last: readonly string[];
  readonly ordering: string;
  readonly ownRows: number;
  /** What the stopped request has used of its bound. */
  readonly total: number;
}
