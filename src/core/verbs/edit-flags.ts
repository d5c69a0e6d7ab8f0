// The flags that verbs which edit a workload share: `--via` and `--undo-if-worse`.

import { type Refusal, refuse } from "../refusal.ts";
import { onOff, parsedFlag } from "./params.ts";
import type { Via } from "./via.ts";

const readVia = (text: string): Via | Refusal =>
  text === "helm" || text === "cluster"
    ? text
    : refuse(
        "bad-argument",
        `--via takes helm or cluster, not “${text}”.`,
        "--via helm upgrades the Helm release. --via cluster changes only the object.",
      );

export const viaFlag = parsedFlag(
  { usage: "helm|cluster", summary: "for what Helm owns: upgrade its release, or change only the object" },
  readVia,
);

export const undoIfWorseFlag = onOff("approve its undo too; the bot runs that by itself if things get worse");
