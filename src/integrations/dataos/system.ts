// Defines the DataOS resource system: its settings, its API client and the lookup of a person's DataOS user.

import * as s from "../../core/config/settings.ts";
import { stableClaim } from "../../core/config/stable-claim.ts";
import type { Person } from "../../core/person.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import { effects } from "./effects.ts";
import { listResources } from "./poros.ts";
import { findUser } from "./target.ts";

const settings = s.object("Its own settings.", [], {
  claim: stableClaim(
    "The claim of the sign-in with the person's DataOS user id. With it only DataOS users get answers, and what they apply runs as them.",
    { examples: ["dataos_id"] },
  ),
  runAsUsers: s.names("DataOS users that any manifest may name as `runAsUser` or `owner`.", {
    default: [],
    examples: ["etl"],
  }),
  longestRun: s.duration("How long a run is followed before it is reported as not confirmed.", { default: "2h" }),
});

export type ResourceSettings = s.ValueOf<typeof settings>;

export interface Dataos extends ResourceSettings {
  readonly api: JsonApi;
  /** The person's DataOS user id; null where the configuration names no claim. */
  userOf(person: Person): Promise<string | null | Refusal>;
}

export const system = defineSystem<Dataos, ResourceSettings>({
  name: "dataos",
  title: "DataOS",
  settings,
  open: (api, config) => ({
    ...config,
    api,
    async userOf(person) {
      if (config.claim === undefined) return null;
      const user = await findUser(api, { claim: config.claim }, person);
      return isRefusal(user) ? user : user.id;
    },
  }),
  effects: ({ api }) => effects(api),
  examine: async ({ api }) => {
    const found = await listResources(api, { type: "cluster", workspace: "public" });
    return isRefusal(found) ? found : null;
  },
});
