// Plays random lives of an incident. After each step, its summary, brief, timeline and report agree with the store.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import type { Incident } from "../../src/core/records/incident.ts";
import type { Request } from "../../src/core/records/request.ts";
import { outcomeTexts } from "../../src/features/incidents/model/brief/request-lines.ts";
import { approve, cardOf, sendCommand } from "../support/chat.ts";
import { declareIncident, lineOf, startIncidentTestEnv } from "../support/incidents.ts";
import { fewRuns } from "../support/property-runs.ts";
import { jumpWhenIdle } from "../support/runbooks.ts";
import { ana, ben, chloe, finn, slackViolationsOf } from "../support/test-env.ts";
import { storeIn } from "../support/work-in-flight.ts";

interface Life {
  readonly testEnv: Awaited<ReturnType<typeof startIncidentTestEnv>>;
  readonly room: string;
  /** What people have typed so far. */
  readonly typed: Record<"notes" | "followUps" | "fixes" | "edits", string[]>;
}

interface Stored {
  readonly incident: Incident;
  readonly requests: readonly Request[];
  readonly report: string;
}

type Views = Readonly<Record<"summary" | "brief" | "timeline" | "report", string>>;

const changes = ["restart", "restart shop/search", "scale 5", "scale shop/cart 4", "rollback --to 41"];

/** The running bot holds the data directory, so this reads through its own connection. */
async function readStore({ testEnv }: Life): Promise<Stored> {
  const statements = [
    "SELECT body FROM incidents",
    "SELECT body FROM requests ORDER BY created_at",
    "SELECT content AS body FROM incident_reports ORDER BY version DESC LIMIT 1",
  ].map((sql) => ({ sql, params: [] }));
  const store = storeIn(join(testEnv.directory, "data"));
  assert.ok(store);

  const results = await store.send({ to: "reader", begin: false, end: "none", statements });
  const [incidents = [], requests = [], reports = []] = results.map(({ rows }) =>
    rows.map(({ body }) => JSON.parse(String(body))),
  );
  return { incident: incidents[0], requests, report: reports[0]?.markdown ?? "" };
}

/** Requests a change, and returns the newest request that takes votes. */
async function requestChange(life: Life, number: number): Promise<Request | undefined> {
  const { testEnv, room } = life;
  await testEnv.slack.as(ana).command(room, "/ops", `${changes[number % changes.length]} because it fails`);
  await testEnv.idle();
  return (await readStore(life)).requests.findLast(({ state }) => state === "pending");
}

const addFollowUp = ({ testEnv }: Life, text: string): Promise<string> =>
  sendCommand(testEnv, ana, `followup inc-1 ${text} --due 14d --yes`);

const steps: Readonly<Record<string, (life: Life, number: number) => Promise<unknown>>> = {
  request: requestChange,
  async approve(life, number) {
    const request = await requestChange(life, number);
    if (request === undefined) return;
    const card = await cardOf(life.testEnv, request.id);
    for (const voter of [ben, finn]) await approve(life.testEnv, voter, card);
  },
  async deny(life, number) {
    const request = await requestChange(life, number);
    if (request !== undefined) await life.testEnv.vote(ben, await cardOf(life.testEnv, request.id), "deny", "not now");
  },
  async note({ testEnv, typed }) {
    typed.notes.push(`finding ${typed.notes.length} is odd`);
    await sendCommand(testEnv, ana, `note inc-1 ${typed.notes.at(-1)}`);
  },
  async followUp(life) {
    const text = `write probe ${life.typed.followUps.length} for carts`;
    life.typed.followUps.push(text);
    await addFollowUp(life, text);
  },
  async resolveOrReopen(life, number) {
    const { testEnv, typed } = life;
    const { incident } = await readStore(life);
    if (incident.state === "resolved") return sendCommand(testEnv, chloe, "incident reopen inc-1");

    const fix = number % 2 === 0 ? `rotated key ${typed.fixes.length} by hand` : "";
    if (fix !== "") typed.fixes.push(fix);
    return sendCommand(testEnv, ana, `incident resolve inc-1 ${fix}`);
  },
  async editReport({ testEnv: { slack }, room, typed }) {
    typed.edits.push(`Lesson ${typed.edits.length} is ours.`);
    await slack.as(ana).editCanvas(room, `${slack.channel(room)?.canvas?.markdown}\n${typed.edits.at(-1)}`);
  },
  wait: ({ testEnv }) => jumpWhenIdle(testEnv, testEnv.clock, () => 45_000),
  async restartBot({ testEnv }) {
    await testEnv.stopBot();
    await testEnv.start();
  },
};

/** A verdict may come while the views are read. They are then read again. */
async function readViews(life: Life): Promise<{ readonly stored: Stored; readonly views: Views }> {
  const { testEnv, room } = life;
  const read = async (text: string) => (await sendCommand(testEnv, ana, text)).replaceAll(/\s+/g, " ");
  await testEnv.idle();
  const before = await readStore(life);

  const brief = await read("incident brief inc-1 --about state,tried,waiting");
  const firstRows = await read("incident timeline inc-1 | grep .");
  // An answer shows twenty rows.
  const [, more] = /And (\d+) more\./.exec(firstRows) ?? [];
  const timeline = more === undefined ? firstRows : firstRows + (await read(`incident timeline inc-1 | tail -${more}`));
  await read("incident report inc-1");
  await testEnv.idle();
  const pinned = testEnv.slack.messages(room).find((message) => lineOf(message).includes("Lead:"));
  assert.ok(pinned);

  const stored = await readStore(life);
  const story = ({ incident: { attempts, waiting, otherRequests } }: Stored) => [attempts, waiting, otherRequests];
  if (!isDeepStrictEqual(story(before), story(stored))) return readViews(life);
  return { stored, views: { summary: lineOf(pinned), brief, timeline, report: stored.report } };
}

/** What every view must say of a request, after its title. */
function expectedCourse(request: Request, { attempts = [] }: Incident): string {
  const attempt = attempts.find((tried) => tried.request === request.id);
  if (attempt !== undefined) return `: ${outcomeTexts[attempt.outcome]}`;
  if (request.state === "denied") return " was denied by ben";
  return request.state === "pending" ? " waits for" : "";
}

function assertRequest(request: Request, { incident, requests }: Stored, views: Views): void {
  const title = request.plan.title.replace(" in shop on production", "");
  const line = `${title}${expectedCourse(request, incident)}`;
  const approvers = request.votes.filter(({ choice }) => choice === "approve").map(({ voter }) => voter.name);
  const people =
    approvers.length === 0 ? "requested by ana" : `requested by ana, approved by ${approvers.join(" and ")}`;

  assert.equal(views.timeline.split(request.id).length, 2, `${request.id} has one line in ${views.timeline}`);
  for (const view of [views.timeline, views.report]) {
    assert.ok(view.includes(line), `${line} in ${view}`);
    assert.ok(view.includes(`(${people}) · ${request.id}`), `${people} in ${view}`);
  }
  if (line === title) return;

  assert.ok(views.brief.includes(line), `${line} in ${views.brief}`);
  // The summary has room for three of each kind.
  if (requests.length <= 3) assert.ok(views.summary.includes(line), `${line} in ${views.summary}`);
}

function assertAgreement({ typed }: Life, stored: Stored, views: Views): void {
  const { incident, requests } = stored;
  const { summary, brief, timeline, report } = views;
  const assertIn = (all: readonly string[], text: string) => {
    for (const view of all) assert.ok(view.includes(text), `${text} in ${view}`);
  };

  for (const request of requests) assertRequest(request, stored, views);
  for (const view of [summary, brief]) assert.equal(view.includes("(resolved)"), incident.state === "resolved");
  assert.equal(
    timeline.lastIndexOf("resolved it") > timeline.lastIndexOf("reopened it"),
    incident.state === "resolved",
  );
  assert.equal(report.includes("not resolved yet"), incident.state !== "resolved");

  assert.ok(incident.cause);
  assertIn([summary, report], incident.cause.slice(0, 30));
  for (const view of [summary, report]) assert.match(view, /lead:? ana/i);
  for (const text of typed.fixes.slice(-1)) assertIn([summary, brief, timeline, report], text);
  for (const text of typed.notes.slice(-3)) assertIn([brief, timeline, report], text);
  for (const text of typed.followUps) assertIn([timeline, report], text);
  for (const text of typed.edits) assertIn([report], text);
  assert.equal(report.includes("Nobody has added a follow-up"), typed.followUps.length === 0);
}

const step = fc.tuple(fc.constantFrom(...Object.keys(steps), "approve", "resolveOrReopen"), fc.nat(9));
const lives = await fc.sample(fc.array(step, { minLength: 12, maxLength: 12 }), {
  numRuns: fewRuns(30),
  unbiased: true,
});

for (const course of lives)
  test(`every view agrees after each step of: ${course.map((one) => one.join(" ")).join(", ")}`, async (t) => {
    const testEnv = await startIncidentTestEnv(t, { slack: { limits: "off" } });
    const { room } = await declareIncident(testEnv, "checkout is failing");
    const life: Life = { testEnv, room, typed: { notes: [], followUps: [], fixes: [], edits: [] } };
    await sendCommand(testEnv, ana, "incident role inc-1 lead");

    for (const [name, number] of [["wait", 0] as const, ...course]) {
      await steps[name]?.(life, number);
      const { stored, views } = await readViews(life);
      assertAgreement(life, stored, views);
    }
    assert.deepEqual(slackViolationsOf(testEnv.slack), []);
  });
