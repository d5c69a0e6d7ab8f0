// The type of a demand for a fresh sign-in. It imports nothing, since a refusal can carry one.

/** What a fresh sign-in must show: OpenID Connect Core 1.0, sections 2 and 3.1.2.1. */
export interface StepUp {
  /** `auth_time` no older than this. */
  readonly maxAgeMs: number;
  /** `acr` must be one of these. An empty list accepts any. */
  readonly acr: readonly string[];
  /** `amr` must include all of these. */
  readonly amr: readonly string[];
  /** Set if combined rules require `acr` lists with no value in common, which no sign-in can meet. */
  readonly impossible?: true;
  /** Alternatives for one voter. Each is enough too, because the vote then counts for some of the rules. */
  readonly otherwise?: readonly StepUp[];
}
