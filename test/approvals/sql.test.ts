// Tests which rules permit SQL, how they bound it, and which denials, freezes and halts hold for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadContext } from "../../src/app/load-context.ts";
import { findBlockingFreeze } from "../../src/approvals/freezes/manual-freezes.ts";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { simulationProblems } from "../../src/approvals/lint/simulation.ts";
import { mayEverUse } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { sqlChange, sqlRisks, stopSessionChange } from "../../src/changes/drafts/database.ts";
import { changeView } from "../../src/changes/view.ts";
import { canIDatabaseArgs } from "../../src/commands/access/can-i-database.ts";
import { readScope } from "../../src/commands/emergencies/restrictions/freeze-scope.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Policy, Question } from "../../src/core/policy/policy.ts";
import { runsDuringHalt } from "../../src/core/records/runs-during-halt.ts";
import { type SqlInput, type SqlKind, sqlDetails, sqlTraits } from "../../src/core/records/sql.ts";
import { planScope, withPlannedCommand } from "../../src/dispatch/plan/question.ts";
import { simulateQuestion } from "../../src/dispatch/plan/simulate.ts";
import { isRepeatable, isSameChange } from "../../src/dispatch/request/same-change.ts";
import { readSection } from "../docs/headings.ts";
import { makePerson, makeRequirement, votes } from "./make.ts";
import { outcome, twoApprovals } from "./yaml-policy.ts";

const inShop = [{ cluster: "eu", namespace: "shop" }];
const orders = { name: "orders", environment: "production", workloads: inShop };
const payroll = { name: "payroll", environment: "production", workloads: [] };
const lake = { name: "lake", environment: "data", workloads: inShop };
const databases = [orders, payroll, lake, { name: "orders-staging", environment: "staging", workloads: [] }];
const environmentOf = (cluster: string) => (cluster === "eu" ? "production" : "");

const base = `
clusters: [{ name: eu, environment: production }, { name: us, environment: production }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /mnt/checkpoints }
groups:
  - { name: platform, members: [U024BE7LH, U024BE7LJ, U024BE7LK] }
  - { name: dbas, members: [U024BE7LM, U024BE7LN] }
  - { name: developers, members: [U024BE7LP] }
`;
const context = {
  ...loadContext,
  verbs: [...loadContext.verbs, "sql", "db", "db slow", "db cancel", "db kill"],
  changing: [...loadContext.changing, "sql", "db cancel", "db kill"],
  params: { ...loadContext.params, sql: ["database", "query"] },
  systems: [...loadContext.systems, "postgres"],
  traits: { ...loadContext.traits, sql: sqlTraits },
  check: (facts) => checkPolicy({ ...facts, policy: { ...facts.policy, databases } }),
};
const policyText = (rules: readonly string[], more = "") =>
  `policy:\n  onePersonMeets: one-rule\n  rules: [${rules.join(", ")}]\n${more}`;

/** The lint is left out, since it refuses rules that another always overrules. */
function load(rules: readonly string[], more = ""): Policy {
  const config = loadConfig(base + policyText(rules, more), "c.yaml", { ...context, check: () => [] });
  return isConfigErrors(config) ? assert.fail(renderConfigErrors(config)) : config.policy;
}

const input = (kind: SqlKind, more: Partial<SqlInput> = {}): SqlInput => ({
  text: "…",
  kind,
  maxRows: 3,
  countable: true,
  timeoutMs: 1_000,
  tables: [],
  ...more,
});
const who = { userId: "U1", groups: ["platform"], assurance: "directory", subject: null };
const asked = { verb: "sql", typed: "sql", verbKind: "change", who, dryRun: false, now: Date.UTC(2026, 10, 18) };

/** The question of a plan, as the bot builds it. */
function ask(sql: SqlInput, database = orders, typed = {}): Question {
  const plan = { changes: [sqlChange(database, sql, "r-1")], risks: sqlRisks(sql) };
  const { args } = withPlannedCommand({ verb: "sql", args: typed }, plan);
  return { ...asked, args, ...planScope(plan, { environmentOf, clustersOf: () => [] }) };
}

const [read, write, ddl] = [ask(input("read")), ask(input("write")), ask(input("ddl"))];
const named = ask(input("write", { name: "fix" }));
const allow = (when: string, more = "") => `{ name: mine, when: { ${when} }, allow: true, ${more} }`;
const deny = (when: string) => `{ name: denial, when: { ${when} }, deny: Not here. }`;
const everything = "{ name: everything, when: { sql: [read, write, ddl] }, allow: true }";

/** Each case is rules, and the outcome of each question, with commas between. */
function assertOutcomes(questions: readonly Question[], cases: readonly (readonly string[])[], more = ""): void {
  for (const row of cases) {
    const policy = load(row.slice(0, -1), more);
    assert.equal(questions.map((one) => outcome(decidePolicy(policy, one))).join(", "), row.at(-1), row.join());
  }
}

test("Guarantee (policy): Only a rule that names sql permits it, and free SQL only if the rule lists its kind", () => {
  const none = "no-rule, no-rule, no-rule, no-rule";
  assertOutcomes(
    [read, write, ddl, named],
    [
      [allow("actions: [read, change], system: postgres"), none],
      [allow('verbs: ["*", "s*"], system: "*"'), none],
      [allow(`databases: orders, if: 'place.sql != ""'`), none],
      [twoApprovals, none],
      [allow("verbs: sql"), "no-rule, no-rule, no-rule, allowed"],
      [allow("verbs: sql, risks: free-sql"), none],
      [allow("verbs: sql, args: { query: other }"), none],
      [allow("sql: read"), "allowed, no-rule, no-rule, no-rule"],
      [allow("sql: [write, ddl], databases: ord*, namespaces: shop"), "no-rule, allowed, allowed, allowed"],
      [allow("sql: read, databases: payroll"), none],
      [allow("sql: read, environments: staging"), none],
      [allow("sql: read, system: prometheus"), none],
      [everything, twoApprovals, "2 of platform, 2 of platform, 2 of platform, 2 of platform"],
      [
        everything,
        deny("namespaces: shop"),
        allow("databases: orders", "replaces: denial"),
        "denial, denial, denial, denial",
      ],
    ],
  );
  const typedName = ask(input("write"), orders, { query: "fix", database: "other" });
  assert.deepEqual(typedName.args, { database: "orders" });
  const unknown = { ...named, places: named.places.map(({ sql: _, ...place }) => place) };
  assertOutcomes([unknown], [[allow("verbs: sql"), "denied-by-policy"]]);
});

test("Guarantee (policy): A rule that bounds rows never permits SQL whose rows can't be counted", () => {
  const uncounted = [
    input("write", { maxRows: 11 }),
    input("write", { maxRows: null }),
    input("write", { countable: false }),
    input("write", { hiddenCode: ["trigger audit"] }),
    input("write", { tables: [{ name: "t", operation: "truncate" }] }),
    input("write", { tables: [{ name: "t", operation: "update", isForeign: true }] }),
    input("write", { otherKinds: ["ddl"] }),
    input("ddl"),
  ];
  const allBut = (refusal: string) => ["allowed", ...uncounted.map(() => refusal)].join(", ");
  assertOutcomes(
    [input("write", { maxRows: 10 }), ...uncounted].map((one) => ask(one)),
    [
      [everything, allow("sql: [write, ddl]", "limits: { rows: 10 }"), allBut("mine")],
      [allow("sql: [write, ddl], if: plan.rows <= 10"), allBut("no-rule")],
      [everything, deny("verbs: sql, if: plan.rows > 10"), allBut("denial")],
    ],
  );
});

test("Guarantee (policy): SQL must pass the rules of each of its kinds, and no kind does what another is denied", () => {
  const returning = ask(input("write", { otherKinds: ["read"], name: "fix" }));
  const withCode = ask(input("write", { hiddenCode: ["function f"] }));
  const readers = "{ name: readers, when: { sql: read }, approvals: { count: 1, from: dbas } }";
  const reads = "denial, denial, denial, allowed, denial, denial";
  const writes = "allowed, denial, denial, denial, denial, denial";
  assertOutcomes(
    [read, write, ddl, named, returning, withCode],
    [
      [allow("sql: write"), "no-rule, allowed, no-rule, allowed, no-rule, allowed"],
      [everything, readers, "1 of dbas, allowed, allowed, allowed, 1 of dbas, allowed"],
      [everything, deny("sql: read"), reads],
      [everything, deny("actions: read, namespaces: shop"), reads],
      [everything, deny("sql: write"), writes],
      [everything, deny(`if: 'place.sql == "write"'`), writes],
      [everything, deny("sql: ddl"), "allowed, allowed, denial, allowed, allowed, denial"],
      ...["verbs: sql", "databases: orders", "system: postgres"].map((where) => [
        everything,
        deny(`${where}, args: { query: wipe }`),
        "denial, denial, denial, allowed, allowed, denial",
      ]),
      [
        everything,
        deny("sql: write"),
        allow("sql: write", "limits: { rows: 10 }, replaces: denial"),
        "allowed, allowed, denial, allowed, allowed, mine",
      ],
      [
        everything,
        deny("sql: write"),
        allow("sql: ddl", "replaces: denial"),
        "allowed, denial, allowed, denial, denial, denial",
      ],
    ],
  );
});

test("what restricts a namespace holds for its databases, and for one without workloads", () => {
  const questions = [read, ask(input("read"), payroll)];
  assertOutcomes(questions, [
    [everything, deny("namespaces: hr"), "allowed, denial"],
    [everything, deny(`if: 'place.namespace == "hr"'`), "allowed, denial"],
    [allow("sql: read, clusters: eu"), "allowed, no-rule"],
    [allow(`sql: read, if: 'place.cluster != "us"'`), "allowed, no-rule"],
  ]);
});

test("Guarantee (policy): Agents, runbooks and schedules never run free SQL, whatever the rules say", () => {
  const policy = { ...load([everything]), agents: { atLeast: makeRequirement(votes(1, "dbas")) } };
  const ways = [
    (question: Question) => ({ ...question, who: { ...who, agent: "claude-code" } }),
    (question: Question) => ({ ...question, args: { ...question.args, runbook: "repair" } }),
    (question: Question) => ({ ...question, step: "one" }),
  ];
  const outcomes = ways.map((by) => [read, named].map((one) => outcome(decidePolicy(policy, by(one)))).join());
  assert.deepEqual(outcomes, ["denied-by-policy,1 of dbas", "denied-by-policy,allowed", "denied-by-policy,allowed"]);
});

test("break-glass must list sql, and the kinds of free SQL, and keeps its other verbs", () => {
  const restart = {
    ...read,
    verb: "restart",
    risks: [],
    places: [{ ...inShop[0], kind: "pod", name: "p", labels: {} }],
  };
  const waiting = [named, write, ddl, restart].map((q) => ({
    ...q,
    verb: "breakglass",
    verbKind: "own",
    waiting: q.verb,
  }));
  for (const [when, expected] of [
    ['verbs: "*", system: "*"', "breakglass, breakglass, breakglass, breakglass"],
    ['verbs: ["*", sql]', "allowed, breakglass, breakglass, allowed"],
    ['verbs: ["*", sql], sql: write', "allowed, allowed, breakglass, allowed"],
    ["sql: write, databases: payroll", "breakglass, breakglass, breakglass, breakglass"],
  ]) {
    const section = `breakglass: { groups: platform, notifyChannels: "#c", review: { group: dbas }, when: { ${when} } }`;
    assertOutcomes(waiting, [[allow("verbs: breakglass"), expected]], section);
  }
});

test("Guarantee (policy): A freeze of a database or of a workload that uses it holds for writes and DDL, and not for reads", () => {
  const places = changeView(stopSessionChange(orders, "kill-session", {})).places({ environmentOf });
  const kill = { ...asked, verb: "db kill", typed: "db kill", args: {}, risks: [], places };
  const questions = [read, write, ddl, ask(input("write"), lake), kill];
  for (const [when, expected] of [
    ["environments: production", "allowed, cold, cold, cold, cold"],
    ["environments: data", "allowed, allowed, allowed, cold, allowed"],
    ["clusters: eu, namespaces: shop", "allowed, cold, cold, cold, cold"],
    ["clusters: us", "allowed, allowed, allowed, allowed, allowed"],
    ["verbs: sql, databases: orders", "allowed, cold, cold, allowed, allowed"],
    ["sql: write", "allowed, cold, cold, cold, allowed"],
    ["sql: read", "cold, cold, cold, cold, allowed"],
  ]) {
    const between = 'between: { from: "2026-11-01T00:00:00Z", until: "2026-12-01T00:00:00Z" }';
    const freeze = `  freezes: [{ name: cold, when: { ${when} }, ${between}, reason: Sale. }]`;
    const policy = load([everything, allow("verbs: db kill")], freeze);
    assert.equal(questions.map((one) => outcome(decidePolicy(policy, one))).join(", "), expected, when);
    assert.equal(questions.map((one) => findBlockingFreeze(policy, one)?.name ?? "allowed").join(", "), expected, when);
  }
});

test("an environment that only a database has can be frozen", async () => {
  const scope = (place: string) =>
    readScope({ all: () => [] }, { verbs: [] }, { places: [place], kinds: [], verbs: [], otherEnvironments: ["data"] });
  assert.deepEqual((await scope("data")).environments, ["data"]);
  assert.equal((await scope("data/shop")).code, "no-such-namespace");
  assert.match((await scope("dat")).hint, /data/);
});

test("only a person's read runs during a halt, and only writes wait for each other", () => {
  const change = (kind: SqlKind, id = "r-1") => sqlChange(orders, input(kind), id);
  const kill = stopSessionChange(orders, "kill-session", {});
  const runs = (changes, requester = {}) => runsDuringHalt({ plan: { changes }, requester });
  assert.equal(runs([change("read")]), true);
  for (const changes of [[change("write")], [change("ddl")], [kill], [change("read"), change("write")]])
    assert.equal(runs(changes), false);
  assert.equal(runs([change("read")], { agent: { client: "claude-code" } }), false);
  const locks = [change("write"), change("ddl", "r-2"), change("read"), change("read", "r-2"), kill].map(
    (one) => changeView(one).lock,
  );
  assert.deepEqual(
    locks.map((lock) => locks.indexOf(lock)),
    [0, 0, 2, 3, 4],
  );
});

test("SQL is never shared, its plan has no login, and the audit log gets its text, kind and bound", () => {
  const sql = input("write", { text: "DELETE FROM t WHERE id = $1", name: "fix", values: ["7"] });
  const changes = [sqlChange({ ...orders, logins: { write: "app" } }, sql, "r-1")];
  const request = {
    id: "r-1",
    createdAt: 0,
    requester: who,
    invocation: { verb: "sql", args: {} },
    plan: { verb: "sql", title: "", changes },
  };
  assert.equal(isSameChange(request, request), false);
  assert.equal(isRepeatable(request), true);
  assert.deepEqual(changes[0]?.database, orders);
  assert.deepEqual(sqlDetails(changes), {
    statement: sql.text,
    sqlKind: "write",
    maxRows: 3,
    query: "fix",
    values: ["7"],
  });
});

test("the risks follow from the plan's input", () => {
  const kinds = (sql: SqlInput) => sqlRisks(sql).map(({ kind, level }) => `${kind} ${level}`);
  assert.deepEqual(kinds(input("read")), ["free-sql medium"]);
  assert.deepEqual(kinds(input("write", { name: "fix" })), []);
  const tables = [
    { name: "a", operation: "drop" },
    { name: "b", operation: "delete", lacksWhere: true, isForeign: true },
  ] as const;
  const all = ["data-loss", "no-where", "ddl", "hidden-code", "foreign-table", "unbounded", "free-sql"];
  assert.deepEqual(
    kinds(input("ddl", { tables, hiddenCode: ["DO block"] })),
    all.map((kind) => `${kind} high`),
  );
});

test("before any plan, it is offered to those whom some rule could permit it", () => {
  const offers = (...rules: string[]) => mayEverUse(load(rules), "sql", "change", makePerson("ana"), "postgres");
  assert.equal(offers(allow("system: postgres")), false);
  assert.equal(offers(allow("sql: read"), deny("sql: write")), true);
  assert.equal(offers(allow("sql: read"), deny("databases: payroll")), true);
  assert.equal(offers(allow("sql: read"), deny("verbs: sql")), false);
  assert.equal(mayEverUse(load([allow("databases: orders")]), "restart", "change", makePerson("ana")), false);
  assertOutcomes([{ ...read, places: [], risks: [] }], [[everything, "no-rule"]]);
});

test("loading refuses rules about SQL that would not do what they seem to", () => {
  const problems = (rule: string) => {
    const config = loadConfig(base + policyText([rule]), "c.yaml", context);
    return isConfigErrors(config) ? renderConfigErrors(config) : `loads: ${config.warnings?.join() ?? ""}`;
  };
  for (const [rule, expected] of [
    [allow("sql: read, environments: data"), /^loads: $/],
    [deny("sql: update"), /no kind of SQL “update”/],
    [deny(`if: 'place.sql == "select"'`), /no kind of SQL “select”/],
    [deny("databases: order"), /no database “order”/],
    [allow("sql: read, actions: read"), /all SQL is a change/],
    [deny("sql: write, verbs: restart"), /must list sql/],
    [deny("sql: write, verbs: [sql, restart]"), /only the verb sql matches/],
    [deny("databases: orders, system: prometheus"), /never matches/],
    [allow("sql: [write, ddl]", "limits: { rows: 3 }"), /refuses all of it/],
    [allow("sql: write, if: int(args.maxRows) < 5"), /limits: \{ rows: N \}/],
    [allow('sql: read, args: { statement: "SELECT *" }'), /Rules can't see/],
    [allow("verbs: sql, risks: free-sql"), /^loads: .*until it lists the kinds/s],
  ] as const)
    assert.match(problems(rule), expected);
});

test("can-i and policy cases say which SQL they mean", () => {
  const given = { database: "orders", sql: "Write", maxRows: "3" };
  assert.deepEqual(canIDatabaseArgs("sql", given), {
    args: { database: "orders" },
    sql: { kind: "write", rows: 3 },
  });
  assert.deepEqual(canIDatabaseArgs("sql", { name: "Fix" }), { args: { query: "fix" } });
  for (const [verb, args] of [
    ["sql", { sql: "drop" }],
    ["sql", { sql: "read", name: "fix" }],
    ["sql", { maxRows: "-1" }],
    ["db", { sql: "read" }],
    ["restart", { database: "orders" }],
  ])
    assert.equal(canIDatabaseArgs(verb, args).code, "bad-argument");
  const facts = { ...context, policy: { ...load([everything]), databases } };
  const problems = (more: object) =>
    simulationProblems({ verb: "sql", args: {}, who: {}, risks: [], places: [], ...more }, facts).map(({ path }) =>
      path.join("."),
    );
  assert.deepEqual(problems({ args: { database: "order" } }), ["sql", "args.database.0"]);
  assert.deepEqual(problems({ args: { database: "orders", statement: "SELECT 1" }, sql: { kind: "read" } }), []);
});

test("the example of the docs decides as its table says, simulated and planned", () => {
  const page = readSection("docs/use/sql.md#rules-for-sql");
  const config = loadConfig(base + /^```yaml\n(.*?)^```/ms.exec(page)?.[1], "c.yaml", context);
  if (isConfigErrors(config)) assert.fail(renderConfigErrors(config));
  assert.equal(config.warnings, undefined);
  const deps = { verbs: new Map([["sql", { name: "sql", kind: "change" }]]), environmentOf, databases };
  const rows = [...page.matchAll(/^\| (\w+) \| ([\w-]+) \| (\w+) \| (\d+) \| ?([\w-]*) \| (.*) \|$/gm)];
  assert.equal(rows.length, 9);
  for (const [row, group, database, kind, maxRows, name, expected] of rows) {
    const sql = input(kind, { maxRows: Number(maxRows), ...(name && { name }) });
    const planned = {
      ...ask(
        sql,
        databases.find((one) => one.name === database),
      ),
      who: { ...who, groups: [group] },
    };
    const given = { ...planned, places: [], risks: [], beneficiary: null, sql: { kind, rows: Number(maxRows) } };
    assert.deepEqual(simulateQuestion(deps, given), planned, row);
    const decision = decidePolicy(config.policy, planned);
    assert.equal(`${decision.kind === "deny" ? "refused by " : ""}${outcome(decision)}`, expected, row);
  }
});
