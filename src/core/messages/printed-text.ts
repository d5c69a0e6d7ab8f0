// The text that kubectl would have printed for a read, which a pipe searches.

export interface Printed {
  /** Redacted already, value by value. */
  readonly text: string;
  /** They complete “Searched:” and “Not searched:”. */
  readonly searched: string;
  readonly notSearched: string;
}
