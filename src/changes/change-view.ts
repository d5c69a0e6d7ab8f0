// Defines what each kind of change must say about itself: its name, its digest and its card.
import type { Json, JsonObject } from "../core/json/json.ts";
import type { Part } from "../core/messages/message.ts";
import type { Place } from "../core/policy/policy.ts";
import type { RiskFact } from "../core/policy/risk.ts";

export interface ChangeView {
  /** In records, cards and steps. */
  readonly name: string;
  /** With what tells it from another of the same name. */
  readonly exactName: string;
  /** In the record of a request. */
  readonly recorded: string;
  /** What locks and turns go by. */
  readonly lock: string;
  /** What people type to say that they mean this one. */
  readonly typed: string;
  readonly card: () => Told;
  /** All of it for the attached file; "" where the card has it all. */
  readonly diff: () => string;
  /** On a terminal. */
  readonly text: () => string;
  readonly json: () => JsonObject;
  /** `FIELD: …` for each thing that becomes otherwise. */
  readonly lines: () => readonly string[];
  /** How it is sent, where that can differ while its lines are the same; null otherwise. */
  readonly call: () => { readonly content: Json; readonly says: string } | null;
  readonly places: (where: Where) => readonly Place[];
  /** What of it is approved: its part of the digest. */
  readonly content: (under: Under) => Json;
  readonly holdsSecrets: boolean;
  /** null of an object: its risks follow from what it is, which `approvals` knows. */
  readonly risks: () => readonly RiskFact[];
}

/** A line and what stands under it, together with those of other changes; or parts of its own. */
export type Told =
  | { readonly kind: "lines"; readonly title: string; readonly lines: readonly string[] }
  | { readonly kind: "parts"; readonly parts: readonly Part[] };

export interface Where {
  readonly environmentOf: (cluster: string) => string;
  /** Which clusters an outside system is about. */
  readonly clustersOf: (system: string) => readonly string[];
  /** In place of the namespace of its object: where what is granted by it holds. */
  readonly namespace?: string | null;
}

export interface Under {
  /** Secret values enter under the request's key. */
  readonly key: string;
  readonly identities: Identities;
}

/** Cluster → its uid, and `system/NAME` → its address: a plan made for one never means another of the same name. */
export type Identities = ReadonlyMap<string, string>;

/** What of an effect is told while it is carried out. */
export interface EffectView extends ChangeView {
  /** For the record of what is about to be sent. */
  readonly sends: string;
  /** Once it was read back. */
  readonly reached: string;
}
