// The type of what the web page must ask a person for, as a refusal carries it.

import type { Digest } from "../json/digest.ts";
import type { StepUp } from "../policy/step-up.ts";

/** What dispatch asks for when a cookie is not enough. */
export interface ProofDemands {
  /** What the person confirms, in a sentence. */
  readonly title: string;
  readonly ways: readonly ("passkey" | "sign-in")[];
  /** What a rule demands of the sign-in. Null: only that it is fresh. */
  readonly stepUp: StepUp | null;
  /** For a vote: the digest of the plan, which the passkey signs. */
  readonly digest: Digest | null;
}
