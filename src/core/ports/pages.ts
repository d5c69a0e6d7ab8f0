// Pages of an outside system that show a place in a cluster over time, such as dashboards: links for people.

export interface PagePlace {
  /** null: none was named. */
  readonly cluster: string | null;
  readonly namespace: string | null;
  /** null: the namespace as a whole. */
  readonly object: { readonly kind: string; readonly name: string } | null;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Pages {
  /** The address, from what the system said last: nobody waits for it. null: it has no page for it, or did not answer. */
  about(place: PagePlace): string | null;
}
