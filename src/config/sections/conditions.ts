// Defines the `when` conditions of policy rules, freezes and break-glass.

import * as s from "../../core/config/settings.ts";
import { at, isJsonObject } from "../../core/json/json.ts";
import type { Bounds, ValueCondition } from "../../core/policy/edited.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Calendar, Question } from "../../core/policy/policy.ts";
import type { RiskKind } from "../../core/policy/risk.ts";
import { ciResults } from "../../core/records/ci.ts";
import type { Severity } from "../../core/records/incident-status.ts";
import { severities } from "../../core/records/incident-status.ts";
import { pipelineClient } from "../../core/records/pipeline.ts";
import { datasetPattern, gateResults } from "../../core/records/quality.ts";
import { type SqlKind, sqlVerb } from "../../core/records/sql.ts";
import { durationPattern } from "../../core/time/duration.ts";
import { resolveVerbName } from "../../core/verbs/verb-aliases.ts";
import { assurance, groups, name, weekly, weeklyWindow } from "../kinds.ts";

const labelValue = s.kind<string>({ type: "string", maxLength: 63 });
const risks = s.oneOrMany<RiskKind>();
const actions = s.oneOrMany<Question["verbKind"]>();

const agent = s.kind<boolean | readonly string[]>(
  {
    type: ["boolean", "array", "string"],
    items: { type: "string", minLength: 1, maxLength: 500 },
    minItems: 1,
    minLength: 1,
    maxItems: 1_000,
  },
  (written) => (typeof written === "string" ? [written] : (written as boolean | readonly string[])),
);

const person = {
  subjects: s.names("People: `issuer#sub` of a sign-in, or a Slack member id."),
  assurance: assurance("How surely the bot must know them, at least. Only for rules that allow. Default: any."),
  onCall: s.names("On-call schedules. They must be on call in one of these."),
};

/** Conditions on the plan, its scope and the time. Break-glass can use these too. */
const planKeys = {
  verbs: s.names("Verbs, such as `rollback` or `set image`.", { default: [] }),
  actions: actions("`read`, `change`, or `own` for verbs about the bot itself.", { default: [] }),
  args: s.map("Arguments of the verb, each with the values that match.", s.names("Values that match."), {
    minProperties: 1,
    default: {},
  }),
  risks: risks("Risk facts. The plan must have one of these.", { default: [] }),
  newRisks: risks("Risk facts. The change must bring one of these: what the object had before does not count."),
  newRisksExcept: risks("Harmless risk facts. The change must bring one that is not among these."),
  subjects: s.names(
    "People: `issuer#sub` of a sign-in, or a Slack member id; or `account:NAME`. One of them must be the requester. For a rule with `deny` and for a freeze, the person who gains access also counts.",
  ),
  beneficiary: s.object(
    "The person who gains access, such as the holder of a grant. If the request gives nobody access, it is the requester.",
    [],
    { groups: groups("Groups. They must be in one of these.", { default: [] }), ...person },
    { minProperties: 1 },
  ),
  assurance: assurance(
    "How surely the bot must know the requester, at least. Only for rules that allow. Default: `linked` if people can sign in, otherwise `none`.",
  ),
  onCall: s.names("On-call schedules. The requester must be on call in one of these."),
  clusters: s.names("Names of clusters.", { default: [] }),
  environments: s.names("Environments of clusters and databases.", { default: [] }),
  system: s.names(
    "Outside systems, such as `prometheus`, or an access target by its name. A rule that allows must name the system.",
  ),
  databases: s.names("Names of databases."),
  sql: s.oneOrMany<SqlKind>()(
    "Kinds of SQL: `read`, `write` or `ddl`. Only a rule that lists them permits free SQL: see docs/use/sql.md#rules-for-sql.",
  ),
  repositories: s.names("The change is a commit to one of these Git repositories, such as `acme/deploy`."),
  namespaces: s.names("Namespaces of the objects.", { default: [] }),
  kinds: s.names("Kinds as `kubectl get -o name` prints them: `deployment.apps`, `configmap`.", { default: [] }),
  names: s.names("Names of the objects.", { default: [] }),
  labels: s.map(
    "Labels that the objects must have, all of them. The value `*` matches any value.",
    labelValue("A value."),
    { minProperties: 1, default: {} },
  ),
  withoutLabels: s.names("Labels that the objects must not have."),
  hours: s.list("Within one of these hours.", weekly, { minItems: 1 }),
  outside: s.list("Outside all of these hours.", weekly, { minItems: 1 }),
  calendars: s.names("On a day of one of these calendars."),
  outsideCalendars: s.names("Not on a day of any of these calendars."),
  if: s.kind<string>({ type: "string", minLength: 1 })(
    "A CEL expression that must be true. docs/policy/policy.md lists the names that it can use.",
    { examples: ["plan.replicas.after > plan.replicas.before * 2"] },
  ),
};

export const planCondition = s.optional(
  "The plans for which it is possible. Every object must match. Default: all.",
  planKeys,
);

const matchDescription =
  "What the rule matches. Everything written must hold; what is left out matches all. `*` stands for any text.";
const requestKeys = {
  groups: groups(
    "Groups. The requester must be in one of these. For a rule with `deny` and for a freeze, the person who gains access also counts.",
    { default: [] },
  ),
  agent: agent(
    "`true`: an agent asks for the requester. `false`: they ask themselves. Or client ids, of which the agent must have one. An agent never gets more than its person.",
  ),
  pipeline: s.names(
    "Names from `pipelines.entries`, of which one must ask. Only a rule that names a pipeline permits it anything. Not together with `agent`.",
  ),
  ...planKeys,
};

const checkRequester: s.Check = (written) =>
  at(written, "agent") === undefined || at(written, "pipeline") === undefined
    ? []
    : [{ path: ["agent"], message: "Leave “agent” out: a pipeline is an agent already." }];

export const condition = s.optional(matchDescription, requestKeys, { check: checkRequester });

const healthCondition = (description: string) =>
  s.object(
    `${description} Only for \`promotion\` and \`set image\`: see docs/use/delivery/rollouts.md#promotion.`,
    ["in", "for"],
    {
      in: name("An environment.", { examples: ["staging"] }),
      for: s.duration("How long all pods of the same workload there have been ready with these images."),
    },
  );

const bounds = (description: string, bound: (description: string) => s.Setting<string, "">) =>
  s.object(
    description,
    [],
    { min: bound("At least."), max: bound("At most."), above: bound("More than."), below: bound("Less than.") },
    { minProperties: 1 },
  );

const amount = s.kind({ type: ["string", "number"], minLength: 1, maxLength: 64 }, String);
const length = s.kind<string>({ type: "string", pattern: durationPattern, minLength: 1, examples: ["1h"] });
const [valueList, valueBounds] = [s.names("Values."), bounds("Bounds.", amount)];

const valueCondition = s.kind<ValueCondition>(
  { ...valueList, ...valueBounds, type: ["string", "array", "object"] },
  (written) =>
    isJsonObject(written) ? s.readSetting<Bounds>(valueBounds, written) : s.readSetting(valueList, written),
);

export const ruleCondition = s.optional(
  matchDescription,
  {
    ...requestKeys,
    sets: s.map(
      "The keys that the command sets, such as `LOG_LEVEL` or `limits.memory`. A rule permits only if every key fits, and restricts if any does: see docs/policy/edits.md.",
      valueCondition("The values that fit, or their bounds as numbers or quantities."),
      { minProperties: 1 },
    ),
    for: bounds("How long a change such as `set env` lasts. One without `for` is longer than any time.", length),
    mine: s.flag(
      "Allow `approvals`, `request`, `why`, `grants` or `can-i` only for the reader's own things: see docs/policy/policy.md#what-people-may-see.",
    ),
    ci: s.object(
      "The result of a workflow in GitHub Actions. Only for changes: see docs/integrations/github-actions.md.",
      ["workflow"],
      {
        workflow: s.kind<string>({
          type: "string",
          pattern: "^[A-Za-z0-9_-]+/[A-Za-z0-9._-]+/[A-Za-z0-9._-]+[.]ya?ml$",
        })("OWNER/REPOSITORY/FILE.", { examples: ["acme/shop/ci.yml"] }),
        branch: s.text(
          "The newest commit of this branch counts. Default: the commit that the request runs or deploys.",
        ),
        is: s.choice(ciResults)("The result that matches.", { default: "passed" }),
      },
    ),
    quality: s.object(
      "The gate of a dataset. Only for changes: see docs/use/data-platforms.md#data-quality.",
      ["dataset"],
      {
        dataset: s.text("CLUSTER:NAMESPACE/NAME of its CronJob.", {
          pattern: datasetPattern,
          examples: ["production:reporting/orders"],
        }),
        account: s.text("The account whose rights read the gate, from `accounts`. Default: the requester's rights."),
        is: s.choice(gateResults)("The result that matches.", { default: "passed" }),
      },
    ),
    healthy: healthCondition("The new images have been healthy in an environment for at least this long."),
    notHealthy: healthCondition("The new images have not been healthy in an environment for this long."),
    incident: s.choice(["open"])(
      "An incident about the place is open or mitigated. Only for changes: see docs/use/incidents/incidents.md#powers-bound-to-an-incident.",
    ),
    severity: s.oneOrMany<Severity>()("`P0` to `P3`. Such an incident must have one of these severities."),
  },
  { check: checkRequester },
);

/** The policy's default time zone and its calendars. */
export interface ConditionContext {
  readonly zone: string;
  readonly calendars: readonly Calendar[];
}

type Condition = s.ValueOf<typeof planCondition> & Partial<s.ValueOf<typeof ruleCondition>>;

/** Keys that are not written are omitted, so that a policy's digest changes only when its text does. */
export function toMatch({ incident, severity, ...read }: Condition, { zone, calendars }: ConditionContext): Match {
  const {
    actions: verbKinds,
    hours,
    outside,
    calendars: onCalendars,
    outsideCalendars: offCalendars,
    if: expression,
    pipeline,
    ...rest
  } = read;
  return {
    groups: [],
    ...rest,
    verbs: rest.sql && rest.verbs.length === 0 ? [sqlVerb] : rest.verbs.map(resolveVerbName),
    verbKinds,
    ...(pipeline && { agent: pipeline.map(pipelineClient) }),
    ...((incident || severity) && { incident: severity ?? severities }),
    ...(hours && { hours: hours.map((entry) => weeklyWindow(entry, zone)) }),
    ...(outside && { outside: outside.map((entry) => weeklyWindow(entry, zone)) }),
    ...(onCalendars && { calendars: resolveCalendars(onCalendars, calendars) }),
    ...(offCalendars && { outsideCalendars: resolveCalendars(offCalendars, calendars) }),
    ...(expression !== undefined && { if: { expression, zone } }),
  };
}

/** An unknown name gets a calendar without days. The policy check refuses it. */
export function resolveCalendars(names: readonly string[], calendars: readonly Calendar[]): readonly Calendar[] {
  return names.map((name) => calendars.find((calendar) => calendar.name === name) ?? { name, zone: "UTC", days: [] });
}
