// The flag `--via`, which says whether an edit of what Helm owns patches the cluster or upgrades the release.

import { type Refusal, refuse } from "../refusal.ts";
import { flagOf } from "./params.ts";

export type Via = "helm" | "cluster";

export const viaParam = "via";

/** In the arguments of any verb. */
export const viaIn = (args: unknown): Via | undefined => (args as { readonly via?: Via }).via;

const readVia = (text: string): Via | Refusal =>
  text === "helm" || text === "cluster"
    ? text
    : refuse(
        "bad-argument",
        `--via takes helm or cluster, not “${text}”.`,
        "--via helm upgrades the Helm release. --via cluster changes only the object.",
      );

export const viaFlag = flagOf(
  { usage: "helm|cluster", summary: "for what Helm owns: upgrade its release, or change only the object" },
  readVia,
);
