// Tracks whether Slack's external selects work for this app, which no API says.
import type { ModalView } from "@slack/types";
import type { Clock } from "../../core/ports/clock.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { Failure } from "./failure.ts";

/** `unsure`: in HTTP mode the app's settings may have no URL to load options from. */
export type SelectStatus = "work" | "unsure" | "refused";

export interface SelectSupport {
  now(): SelectStatus;
  /** Slack has asked for options. */
  asked(): void;
  /** Slack did not open this view. */
  failed(view: ModalView, failure: Failure): void;
}

/** The cause may have been another block of that one view. */
const refusedForMs = hourMs;

export function selectSupport(mode: "socket" | "http", clock: Clock): SelectSupport {
  let loadsOptions = mode === "socket";
  let refusedUntil = 0;
  return {
    now: () => (clock.now() < refusedUntil ? "refused" : loadsOptions ? "work" : "unsure"),
    asked() {
      loadsOptions = true;
    },
    failed(view, failure) {
      const isInvalid = failure.kind === "refused" && /^invalid_(arguments|blocks)/.test(failure.code);
      if (isInvalid && JSON.stringify(view.blocks).includes('"type":"external_select"'))
        refusedUntil = clock.now() + refusedForMs;
    },
  };
}
