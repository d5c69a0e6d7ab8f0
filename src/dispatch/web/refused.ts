// Records what the web page refuses before it reaches dispatch, with a rate limit against floods.

import type { Person } from "../../core/person.ts";
import type { Refusal } from "../../core/refusal.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import { personRate } from "../rate.ts";
import type { WebDeps } from "./deps.ts";

/** For each person, and once for all strangers. */
const recordedPerMinute = 60;

export type RecordRefusal = (person: Person | null, refusal: Refusal) => Promise<void>;

export function webRefusalRecorder(deps: WebDeps): RecordRefusal {
  const rate = personRate("refusals", recordedPerMinute);
  return async (actor, { code, message }) => {
    if ((await rate.take(actor?.account.userId ?? "stranger")) !== null) {
      deps.log.warn("a refusal of the web page was not recorded: too many in a minute", { refusal: code });
      return;
    }

    const event = plainEvent("web.refused", { actor, outcome: "refused", details: { refusal: code, says: message } });
    await deps.store.transact((tx) => appendAudit(tx, event, deps.channels.audit));
    deps.nudge();
  };
}
