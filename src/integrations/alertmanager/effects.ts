// Creates or ends an Alertmanager silence for an approved request.
import { textAt } from "../../core/json/json.ts";
import type { Effect, EffectKey, EffectMethods, SendOutcome } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { readMatchers } from "./matchers.ts";
import type { Alertmanager } from "./port.ts";
import { formatComment, matcherJson, matchersText, toTemporaryThing } from "./silence-data.ts";

export const makeSilence = "silence";
export const endSilence = "end";

export function effects(port: Alertmanager): EffectMethods {
  return {
    open: (change, key) => {
      if (change.effect === makeSilence) return createSilenceEffect(port, change, key);
      return change.effect === endSilence ? endSilenceEffect(port, textAt(change.input, "id")) : null;
    },
    async temporary() {
      const found = await port.silences();
      return isRefusal(found) ? found : found.filter(({ key }) => key !== null).map(toTemporaryThing);
    },
  };
}

function createSilenceEffect(port: Alertmanager, { on, input }: EffectChange, key: EffectKey): Effect {
  return {
    retry: "if-undone",
    ending: endOwnSilence(port, key),
    async readState() {
      const found = await port.silences({ withExpired: true });
      if (isRefusal(found)) return found;
      const requestSilences = found.filter((silence) => silence.key === key);
      if (requestSilences.length === 0) return "undone";
      // If somebody ended the silence in Alertmanager, it is not created again.
      return requestSilences.some(({ state, matchers }) => state !== "expired" && matchersText(matchers) === on)
        ? "done"
        : "other";
    },
    async send(deadlineMs, now) {
      const matchers = readMatchers(on);
      const ms = readDuration(textAt(input, "for"));
      if (isRefusal(matchers)) return refusedOutcome(matchers);
      if (isRefusal(ms)) return refusedOutcome(ms);
      const silence = {
        matchers: matchers.map(matcherJson),
        startsAt: new Date(now).toISOString(),
        endsAt: new Date(now + ms).toISOString(),
        createdBy: textAt(input, "by"),
        comment: formatComment(textAt(input, "why"), key),
      };
      return port.send({ method: "POST", path: "/api/v2/silences", body: silence }, deadlineMs);
    },
  };
}

const refusedOutcome = (refusal: Refusal): SendOutcome => ({ kind: "refused", refusal });

function endOwnSilence(port: Alertmanager, key: EffectKey): Pick<Effect, "readState" | "send"> {
  const find = async () => {
    const found = await port.silences();
    return isRefusal(found) ? found : found.find((silence) => silence.key === key);
  };
  return {
    async readState() {
      const silence = await find();
      if (silence === undefined) return "done";
      return isRefusal(silence) ? silence : "undone";
    },
    async send(deadlineMs, now) {
      const silence = await find();
      if (silence === undefined) return { kind: "done" };
      return isRefusal(silence) ? refusedOutcome(silence) : endSilenceEffect(port, silence.id).send(deadlineMs, now);
    },
  };
}

function endSilenceEffect(port: Alertmanager, id: string): Effect {
  return {
    retry: "if-undone",
    async readState() {
      const found = await port.silences();
      if (isRefusal(found)) return found;
      return found.some((silence) => silence.id === id) ? "undone" : { stays: "the silence is over" };
    },
    send: (deadlineMs) =>
      port.send({ method: "DELETE", path: `/api/v2/silence/${encodeURIComponent(id)}` }, deadlineMs),
  };
}
