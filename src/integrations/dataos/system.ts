// Hosts the DataOS plugin as a built-in system, under its released names. All that no other plugin has is set here.

import * as s from "../../core/config/settings.ts";
import { stableClaim } from "../../core/config/stable-claim.ts";
import { withCause } from "../../core/refusal.ts";
import { document } from "../../core/verbs/params.ts";
import { orThrow, outsidePlugin } from "../system/plugin/call.ts";
import { readRefusal } from "../system/plugin/results.ts";
import { hostPlugin } from "../system/plugin/system.ts";
import type { Dataos } from "./define.ts";
import { parseManifest } from "./manifest.ts";
import { plugin } from "./plugin.ts";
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

/** A failed call throws. So if `target-unreachable` is returned, the answer had the wrong shape. */
const health: NonNullable<typeof plugin.health> = async (context) => {
  const refusal = readRefusal(await plugin.health?.(context));
  return orThrow(refusal?.code === "target-unreachable" ? withCause("wrong-api", refusal) : refusal);
};

export const system = hostPlugin<ResourceSettings>({
  plugin: { ...plugin, health },
  systemName: "dataos",
  settings,
  // Every verb has this prefix, because `-n` and `-w` mean something else in the other commands.
  verbName: (key) => `dataos ${key}`,
  effectName: (key) => key,
  builtIn: {
    apply: { params: { manifest: document("the YAML of one DataOS resource") } },
    pause: { stops: true, turn: "steering" },
    resume: { turn: "steering" },
    stop: { stops: true, turn: "steering" },
    scale: { isPriced: true },
    schedule: { alsoDecidedAs: ["dataos run"] },
  },
  commandSettings: ({ api, settings: { claim, ...configured } }, { person, manifests, prices = null }): Dataos => ({
    ...configured,
    prices,
    requireUser: async () => (claim === undefined ? null : orThrow(await findUser(api, { claim }, person)).id),
    parseManifest(text) {
      if (manifests === undefined) throw new Error("only a change takes a manifest");
      return outsidePlugin(() => parseManifest(manifests, text));
    },
  }),
});
