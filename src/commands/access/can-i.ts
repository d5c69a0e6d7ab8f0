// `can-i`: shows what the policy would decide for a verb on a target, without making a request.
// It answers only those who may request the change, so that people who are not signed in can't learn the policy.

import { eligibleParts } from "../../changes/render/votes.ts";
import { foldParts } from "../../core/messages/folded.ts";
import { bold, message, type Part, type Text } from "../../core/messages/message.ts";
import { listExplained } from "../../core/policy/because.ts";
import { isMineVerb } from "../../core/policy/mine.ts";
import { execVerb } from "../../core/policy/pod-commands.ts";
import type { Decision, Question } from "../../core/policy/policy.ts";
import { asDiff } from "../../core/policy/question.ts";
import type { ApprovalStatus, Catalogue, PolicyView, SimulatedCommand, VerbEntry } from "../../core/ports/requests.ts";
import { isDatabaseFirst, sqlVerb } from "../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse, withCorrection, withFixes } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { flag, scope, type Target, targetCluster, withKeyword, word } from "../../core/verbs/params.ts";
import { resolveVerbName as withoutAlias } from "../../core/verbs/verb-aliases.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import { canIExtraArgs, canIExtraParams, isPersonFirst } from "../../features/access/model/can-i-args.ts";
import { checkMayReceive } from "../../features/access/model/may-receive.ts";
import { canIDatabaseArgs, canIDatabaseParams } from "./can-i-database.ts";
import { ownGrantParts } from "./can-i-grants.ts";

const verbParam = { usage: "VERB", summary: "the command, with - for a space: set-image", hasExample: true };

interface Facts {
  readonly verb: string;
  readonly decision: Decision;
  readonly lines: readonly string[];
  readonly opens: string | null;
  readonly eligible: ApprovalStatus["eligible"];
  /** The decision for the most common kind, if only some kinds in the place are refused; otherwise null. */
  readonly ofCommonKind: Decision | null;
  /** What refuses the command although the policy allows it. */
  readonly obstacle: Refusal | null;
  readonly ownGrants: readonly Part[];
  /** Only a rule with `mine` allows the verb. */
  readonly isOnlyMine: boolean;
  /** The verb acts in a cluster, unlike `audit`. */
  readonly hasPlaces: boolean;
}

const commonKind = "deployments";

const undoOfRequestNote: Part = {
  kind: "text",
  icon: "info",
  text: sentence(
    "This answer is about Argo Rollouts. `/ops undo REQUEST` follows the rules for apply or sql. To check one, add --dry-run.",
  ),
};

export const canI = defineRead({
  name: "can-i",
  asksAboutVerb: true,
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Check whether you may do something, and who must approve it",
  examples: [
    "can-i rollback checkout",
    "can-i delete production:shop/",
    "can-i delete pods -n shop",
    "can-i set-image checkout",
    "can-i grant @U024BE7LH read-logs on production:shop/ for 2h",
    "can-i restart checkout --agent claude-code",
    "can-i breakglass checkout --waiting rollback",
  ],
  params: {
    verb: word(verbParam),
    target: withKeyword(
      "on",
      scope({ summary: "a cluster, a namespace, an object or a kind; all if left out", inEnvironment: "to" }),
    ),
    ...canIExtraParams,
    as: flag({ usage: "CREDENTIAL", summary: "for grant: binding or token" }),
    to: withKeyword("to", flag({ usage: "ENVIRONMENT", summary: "for promote: the environment that gets the images" })),
    kind: flag({ usage: "KIND", summary: "ask about any object of this kind in the target" }),
    name: flag({ usage: "NAME", summary: "for exec and sql: a named command or query; a free one if left out" }),
    ...canIDatabaseParams,
    waiting: flag({ usage: "VERB", summary: "for breakglass: the command of the waiting request" }),
    agent: flag({ usage: "CLIENT", summary: "ask as your agent with this client id" }),
  },
  needs: ["policy", "catalogue", "grants", "people"],
  settle({ target, person, ...typed }) {
    if (isDatabaseFirst(typed.waiting ?? typed.verb) && target !== undefined && typed.database === undefined)
      return { ...typed, database: target, ...(person === undefined ? {} : { person }) };
    if (!isPersonFirst(typed.verb, target))
      return { ...typed, ...(target === undefined ? {} : { target }), ...(person === undefined ? {} : { person }) };
    return { ...typed, person: target ?? "", ...(person === undefined ? {} : { role: person }) };
  },
  observe: async ({ policy, catalogue, ...ports }, args, commandContext): Promise<Facts | Refusal> => {
    const verb = findVerb(catalogue, isPromotion(args) ? promotionVerb : args.verb);
    if (isRefusal(verb)) return verb;
    const waiting = args.waiting === undefined ? null : findVerb(catalogue, args.waiting);
    if (isRefusal(waiting)) return waiting;
    const extraArgs = canIExtraArgs((waiting ?? verb).name, args);
    if (isRefusal(extraArgs)) return extraArgs;
    const waitingArg = waiting === null ? {} : { waiting: waiting.name };
    const kind = args.kind === undefined ? {} : { kind: args.kind };
    if (args.name !== undefined && ![execVerb, sqlVerb].includes((waiting ?? verb).name))
      return withFixes(
        [{ name: null }],
        refuse("bad-argument", "Only exec has named commands, and sql named queries.", "Leave --name out."),
      );
    const database = canIDatabaseArgs((waiting ?? verb).name, args);
    if (isRefusal(database)) return database;
    const named = args.name === undefined ? {} : { args: { name: args.name } };
    const command = {
      verb: verb.name,
      target: args.target,
      ...extraArgs,
      ...named,
      ...database,
      ...waitingArg,
      ...kind,
    };
    const agent = args.agent === undefined ? {} : { agent: { client: args.agent, title: args.agent } };
    const simulate = (simulated: SimulatedCommand) =>
      policy.simulate(simulated, { ...commandContext.person, ...agent }, commandContext);
    const question = await simulate(command);
    if (isRefusal(question)) return question;
    const { decision, isOnlyMine } = await decideAsRead(policy, question);
    if (isRefusal(decision)) return decision;
    const asksForGrant = verb.name === "grant" && decision.kind !== "deny";
    const obstacle = asksForGrant
      ? await checkMayReceive(ports, { ...command, places: question.places }, commandContext)
      : null;
    // A mistyped role is a fault of the question. As a refusal, it gets the corrected command.
    if (obstacle?.code === "no-such-role") return obstacle;

    const parties = {
      asker: commandContext.person,
      gains: question.beneficiary?.userId ?? null,
      isGrant: verb.name === "grant",
    };
    const eligible =
      decision.kind === "approvals" ? await policy.eligibleApproversFor(decision.requirement, parties) : [];
    const asked = { person: { ...commandContext.person, ...agent }, verb: verb.name, target: args.target };
    const ownGrants = decision.kind === "approvals" ? await ownGrantParts(ports.grants, asked) : [];
    const tree = policy.explain(decision);
    const lines =
      decision.kind !== "deny" || (await maySeePlaces(policy, question, args.target)) ? tree : tree.slice(0, 1);
    const isForAnyKind = decision.kind === "deny" && args.kind === undefined && args.target.kind !== "object";
    const commonKindQuestion = isForAnyKind ? await simulate({ ...command, kind: commonKind }) : null;
    const commonKindResult =
      commonKindQuestion === null || isRefusal(commonKindQuestion) ? null : await policy.decide(commonKindQuestion);
    const commonKindDecision =
      commonKindResult === null || isRefusal(commonKindResult) || commonKindResult.kind === "deny"
        ? null
        : commonKindResult;
    return {
      verb: verb.name,
      decision,
      lines,
      opens: policy.opens(question),
      eligible,
      ofCommonKind: commonKindDecision,
      obstacle,
      ownGrants,
      isOnlyMine,
      hasPlaces: question.places.length > 0,
    };
  },
  answer: (
    { verb, decision, lines, opens, eligible, ofCommonKind, obstacle, ownGrants, isOnlyMine, hasPlaces },
    { target },
    context,
  ) => {
    if (obstacle !== null) return message(`can-i ${verb}`, obstacleParts(obstacle));
    if (isOnlyMine)
      return message(`can-i ${verb}`, [{ kind: "text", icon: "ok", text: [`Yes: ${verb} shows what is your own.`] }]);
    // The rules name the groups and namespaces of others.
    const tree = context.isOnlyMine ? [] : lines.slice(1);

    // Only the headline is left for somebody who may not see the rules.
    const conditions = lines.length > 1 ? listExplained(decision.because) : [];
    const parts: Part[] = [
      ...(ofCommonKind === null
        ? [
            {
              kind: "text",
              icon: decision.kind === "deny" ? "stop" : "ok",
              text: formatDecision(decision, verb),
            } as const,
          ]
        : byKindParts(verb, target, { all: decision, common: ofCommonKind })),
      ...(decision.kind === "deny" &&
      target.kind !== "namespace" &&
      target.kind !== "object" &&
      ((context.isOnlyMine && hasPlaces) || conditions.some(({ lacks, holds }) => holds && lacks === "namespace"))
        ? [
            {
              kind: "text",
              icon: "info",
              text: ["This asks about all namespaces at once. For one, add -n NAMESPACE."],
            } as const,
          ]
        : []),
      ...(verb === "undo" && decision.kind === "deny" ? [undoOfRequestNote] : []),
      ...(opens === null ? [] : [{ kind: "text", icon: "wait", text: [opens] } as const]),
      // The first line of the other decisions repeats the answer.
      ...(decision.kind === "approvals" ? [{ kind: "text", text: lines.slice(0, 1) } as const] : []),
      ...ownGrants,
      ...eligibleParts(eligible),
      ...foldParts("Rule by rule", tree.length > 0 ? [{ kind: "code", text: tree.join("\n") }] : []),
      {
        kind: "small",
        text: [
          conditions.some(({ lacks }) => lacks === "arguments")
            ? "A rule looks at arguments that this question lacks, so the command itself may pass. Add --dry-run to it."
            : conditions.some(({ lacks }) => lacks === "keys")
              ? "A rule looks at the keys, so the command itself may be easier. To name them, add --sets KEY=VALUE."
              : "The exact change can need more approvals, or be refused. To see that, add --dry-run to the command itself.",
        ],
      },
    ];
    return message(`can-i ${verb}`, parts);
  },
});

/** A read that no rule allows in full may be allowed for the asker's own things. */
async function decideAsRead(
  policy: PolicyView,
  question: Question,
): Promise<{ readonly decision: Decision | Refusal; readonly isOnlyMine: boolean }> {
  const decision = await policy.decide(question);
  const lacksRule = !isRefusal(decision) && decision.kind === "deny" && decision.code === "no-rule";
  const own = lacksRule && isMineVerb(question.verb) ? await policy.decide({ ...question, isMine: true }) : null;
  const isOnlyMine = own !== null && !isRefusal(own) && own.kind === "allow";
  return { decision: isOnlyMine ? own : decision, isOnlyMine };
}

/**
 * Without an environment, `promote` takes only a Rollout. For any other workload, people mean a promotion between
 * environments.
 */
function isPromotion({ verb, target, to }: { verb: string; target: Target; to: string | undefined }): boolean {
  const isWorkload = target.kind === "object" && target.object.kind.group === "apps";
  return verb.toLowerCase() === "promote" && (to !== undefined || isWorkload);
}

function obstacleParts({ message: why, hint }: Refusal): readonly Part[] {
  const answer: Part = { kind: "text", icon: "stop", text: sentence(`No: ${why}`) };
  return hint === "" ? [answer] : [answer, { kind: "text", text: sentence(hint) }];
}

function byKindParts(
  verb: string,
  target: Target,
  { all, common }: Record<"all" | "common", Decision>,
): readonly Part[] {
  const namespace = target.kind === "namespace" ? ` -n ${target.namespace}` : "";
  const cluster = targetCluster(target);
  const example = `can-i ${verb.replaceAll(" ", "-")} KIND${namespace}${cluster === null ? "" : ` --cluster ${cluster}`}`;
  return [
    { kind: "text", icon: "info", text: ["It depends on the kind."] },
    { kind: "text", icon: "stop", text: [bold("For all kinds at once"), " · ", ...formatDecision(all, verb)] },
    { kind: "text", icon: "ok", text: [bold(`For ${commonKind}`), " · ", ...formatDecision(common, verb)] },
    { kind: "text", text: sentence(`To ask about one kind: \`/ops ${example}\``) },
  ];
}

/** The reasons name each object of the plan. A denied person sees the other objects only if they may `diff` them. */
async function maySeePlaces(policy: PolicyView, question: Question, target: Target): Promise<boolean> {
  if (target.kind !== "object" || question.places.every(({ name }) => name === target.object.name)) return true;
  const decision = await policy.decide(asDiff(question));
  return !isRefusal(decision) && decision.kind === "allow";
}

function formatDecision(decision: Decision, verb: string): Text {
  switch (decision.kind) {
    case "allow":
      if (decision.rules.length === 0) return [`Yes: everybody may use ${verb}.`];
      return [`Yes: ${verb} runs at once (rule ${decision.rules.join(", ")}).`];
    case "approvals":
      return [`Yes, after approval (rule ${decision.rules.join(", ")}).`];
    case "deny":
      return sentence(
        `No: ${decision.reason}${decision.rule === "" ? "" : ` (${decision.code === "frozen" ? "freeze" : "rule"} ${decision.rule})`}`,
      );
  }
}

function findVerb({ verbs }: Catalogue, input: string): VerbEntry | Refusal {
  const names = verbs.map((verb) => verb.name.replaceAll(" ", "-"));
  const found = verbs[names.indexOf(withoutAlias(input.toLowerCase()))];
  if (found !== undefined) return found;
  const [suggestion] = nearest(input.toLowerCase(), names, 1);
  const example = "Name one, as in `/ops can-i restart`. List of commands: `/ops help all`";
  const hint = suggestion === undefined ? example : `Did you mean ${suggestion}?`;
  return withCorrection(
    { value: input, guesses: suggestion === undefined ? [] : [suggestion] },
    refuse("no-such-verb", `Unknown command “${input}”.`, hint),
  );
}
