// `checks`: runs a set of routine checks and answers with one digest.

import { examplePart, retypePart } from "../../core/hint.ts";
import { fullName } from "../../core/kube/kube.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { type Check, checkNeeds, checkSets } from "../../core/verbs/check.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { flag, optionalParsedWord, parsedFlag, scope, wholeNumber } from "../../core/verbs/params.ts";
import { buildDigest, shortHash } from "./findings/digest.ts";
import { placeText } from "./findings/fixes.ts";
import { type FindingFilter, render } from "./findings/render.ts";
import { allChecks } from "./topics/index.ts";

const checkNamesText = [...checkSets, ...allChecks.map(({ name }) => name)].join(", ");
const pageParam = { usage: "N", summary: "which page of --show", min: 1, max: 100_000 };

export const checks = defineRead({
  name: "checks",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Run routine checks and show what is new",
  examples: [
    "checks",
    "checks weekly shop",
    "checks monthly production:",
    "checks drift shop",
    "checks bypass production:",
    "checks daily --show known",
  ],
  params: {
    set: optionalParsedWord({ usage: "SET", summary: `${checkNamesText}; daily by default` }, readSet),
    target: scope({ summary: "a cluster or a namespace; all if left out" }),
    show: parsedFlag({ usage: "new|known", summary: "list these findings of the last digest" }, readShown),
    page: parsedFlag(pageParam, wholeNumber(pageParam)),
    digest: flag({ usage: "ID", summary: "the digest that --show means, as its buttons name it; yours by default" }),
  },
  needs: checkNeeds,
  settle: (typed) => ({ set: "daily", ...typed }),
  async observe(ports, { set = "daily", target, show, page, digest }, commandContext) {
    if (target.kind === "object") {
      const { cluster, namespace } = target.object;
      return refuse(
        "wrong-kind",
        `checks takes a cluster or a namespace, not ${fullName(target.object)}.`,
        retypePart(`checks ${set} ${cluster}:${namespace === null ? "" : `${namespace}/`}`),
      );
    }
    const { person } = commandContext;
    const context = { ports, target, person, now: ports.clock.now() };
    const place = placeText(target);
    const id = digest ?? shortHash(`${readerKey(commandContext)} ${set} ${place}`, 20);
    const results = await Promise.all(
      selectChecks(set).map(async ({ name, run }) => ({ name, verdicts: await run(context) })),
    );
    const previous = await ports.checks.memory(id);
    // Paging changes nothing, and nobody writes to another reader's digest.
    const isNewRun = show === undefined && page === undefined && digest === undefined;
    const at = isNewRun ? Math.max(context.now, (previous?.at ?? 0) + 1) : (previous?.at ?? context.now);
    const found = buildDigest(results, previous?.findings ?? {}, at);
    const reader = person.runsAs === undefined ? "person" : "account";
    const remember = { id, reader, at, findings: found.remembered } as const;
    return {
      found,
      view: { set, place, id, show: show ?? "new", page: page ?? 1 },
      kept: isNewRun ? { remember } : {},
    };
  },
  answer: ({ found, view, kept }) => ({ ...render(found, view), ...kept }),
});

/** A service account's digest is posted to a channel, and each channel must be told of a finding once. */
const readerKey = ({ person, channelId, stepOf }: CommandContext): string =>
  person.runsAs === undefined ? person.account.userId : `${person.account.userId} ${channelId} ${stepOf ?? "report"}`;

function selectChecks(word: string): readonly Check[] {
  const sets: readonly string[] = checkSets;
  return allChecks.filter(
    ({ name, set }) => name === word || (set !== null && sets.indexOf(set) <= sets.indexOf(word)),
  );
}

function readSet(text: string): string | Refusal {
  if (selectChecks(text).length > 0) return text;
  const place = /^[a-z0-9][a-z0-9-]*(:[a-z0-9-]*)?$/.test(text) ? text : "shop";
  return refuse(
    "bad-argument",
    `“${text}” is not a set or a check. There are: ${checkNamesText}.`,
    `A place comes after it: \`/ops checks daily ${place}\``,
  );
}

function readShown(text: string): FindingFilter | Refusal {
  if (text === "new" || text === "known") return text;
  return refuse("bad-argument", `--show takes new or known, not “${text}”.`, examplePart("checks daily --show known"));
}
