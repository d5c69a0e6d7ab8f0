// The port that builds links to an outside system's pages about a namespace or object, such as dashboards.

export interface PagePlace {
  /** It is null if no cluster was named. */
  readonly cluster: string | null;
  readonly namespace: string | null;
  /** It is null for the whole namespace. */
  readonly object: { readonly kind: string; readonly name: string } | null;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Pages {
  /** Returns the URL from the system's last answer, without waiting. null if it has no such page or did not answer. */
  about(place: PagePlace): string | null;
}
