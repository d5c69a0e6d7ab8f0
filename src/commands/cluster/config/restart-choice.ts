// Reads `--restart`, which says which users of a ConfigMap the bot restarts.

import { type Refusal, refuse } from "../../../core/refusal.ts";

const choices = ["all", "needed", "none"] as const;

export type RestartChoice = (typeof choices)[number];

export const readRestartChoice = (text: string): RestartChoice | Refusal =>
  choices.find((choice) => choice === text) ??
  refuse(
    "bad-argument",
    `--restart takes all, needed or none, not “${text}”.`,
    "all is the default. needed leaves out the workloads whose files the kubelet refreshes.",
  );
