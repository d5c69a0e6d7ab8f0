// The port through which verbs add, list and remove passkeys.

import type { Person } from "../person.ts";
import type { Passkey } from "../records/passkey.ts";
import type { Refusal } from "../refusal.ts";
import type { SignInOffer } from "./identity.ts";

export interface Passkeys {
  /** The address of the web page. Null: there is none. */
  readonly origin: string | null;
  /** Returns a link that only this person may see. It is audited. Refuses if its request would be refused now. */
  begin(person: Person, reason: string | null): Promise<SignInOffer | Refusal>;
  /** Everybody's keys, the oldest first, with those that were removed. */
  all(): Promise<readonly Passkey[]>;
  /** Removes the keys for good, records that and tells their owners. Returns those that were not removed already. */
  remove(keys: readonly Passkey[], by: Person, reason: string | null): Promise<readonly Passkey[]>;
}
