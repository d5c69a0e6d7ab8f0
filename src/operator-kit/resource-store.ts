// Stores the state of an operator's resources in its NATS bucket.
// The state outlives the process and the stream's duplicate window.

import { readJson } from "../core/json/read-json.ts";
import type { Broker } from "../core/ports/broker.ts";
import type { Handle } from "./operator.ts";
import type { Place, State } from "./protocol.ts";

export type StoredResource = State & {
  /** The start of the current run. */
  readonly start: {
    readonly startedAt: number;
    /** Incremented before each call of `apply`, to record the intent. */
    readonly attempts: number;
    /** Until then an attempt may still be under way, in this process or another. */
    readonly heldUntil: number;
    readonly handle: Handle | null;
  };
};

export const noStart: StoredResource["start"] = { startedAt: 0, attempts: 0, heldUntil: 0, handle: null };

/** The store for the resources of one type. */
export interface ResourceStore {
  read(place: Place): Promise<StoredResource>;
  /** Lists one workspace, or all for null. Deleted resources stay, so that an old command finds another generation. */
  all(workspace: string | null): Promise<readonly StoredResource[]>;
  /**
   * Updates by compare-and-set: `step` runs again when somebody else wrote first. If it returns null, nothing is
   * written and the result is null.
   */
  change(place: Place, step: (kept: StoredResource) => StoredResource | null): Promise<StoredResource | null>;
}

function parseStored(text: string): StoredResource {
  const read = readJson(text);
  if (read.kind !== "json") throw new Error(`an entry of the operator's bucket ${read.problem}`);
  return read.value as unknown as StoredResource;
}

export function openResourceStore(broker: Broker, bucket: string, type: string): ResourceStore {
  const keyOf = ({ workspace, name }: Place) => `${type}.${workspace}.${name}`;
  async function entry(place: Place) {
    const found = await broker.get(bucket, keyOf(place));
    if (found === null) return { kept: initialState(place), revision: 0 };
    return { kept: parseStored(found.text), revision: found.revision };
  }
  return {
    read: async (place) => (await entry(place)).kept,
    async all(workspace) {
      const texts = await broker.values(bucket, workspace === null ? type : `${type}.${workspace}`);
      return texts.map(parseStored);
    },
    async change(place, step) {
      for (;;) {
        const { kept, revision } = await entry(place);
        const next = step(kept);
        if (next === null) return null;
        if (await broker.set(bucket, keyOf(place), { text: JSON.stringify(next), revision })) return next;
      }
    },
  };
}

const initialState = ({ workspace, name }: Place): StoredResource => ({
  workspace,
  name,
  status: "deleted",
  generation: "",
  resource: null,
  run: null,
  commands: [],
  doubt: "",
  start: noStart,
});
