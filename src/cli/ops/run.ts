// Runs one line of `countersign ops`: reads its local files, sends it, and follows its request.

import type { LocalContext, PlanAnswer, TerminalPlan } from "../../core/ports/terminal.ts";
import { isRefusal } from "../../core/refusal.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { hourMs } from "../../core/time/duration.ts";
import { plainTime } from "../../core/time/plain-time.ts";
import { loadCredentials } from "../agent/credentials.ts";
import { loadOpsCredentials } from "../agent/run-tokens.ts";
import { isUsageError, UsageError } from "../args.ts";
import { isShellLine } from "../shell/index.ts";
import { connect } from "./bot.ts";
import { readOptions, wantsJson } from "./options.ts";
import { exitCodeOf, type Outcome, planOutcome } from "./outcome.ts";
import { findContext, type Prepared, prepareLine } from "./prepare.ts";
import { openScreen } from "./screen.ts";
import { send } from "./send.ts";
import { firstCall, refusedOutcome, type Session } from "./session.ts";
import { runShellLine } from "./shell-line.ts";
import type { Terminal } from "./terminal.ts";
import { withToolExitCode } from "./tool-exit-code.ts";

/** A read follows no request, and need not load what prints a plan. */
async function follow(session: Session, plan: TerminalPlan, whose: "own" | "joined"): Promise<Outcome> {
  return (await import("./follow.ts")).follow(session, plan, whose);
}

export async function runOps(argv: readonly string[], terminal: Terminal): Promise<number> {
  const screen = openScreen(terminal, wantsJson(argv) ? "json" : "text");
  let outcome: Outcome;
  try {
    const options = readOptions(argv);
    const load = isShellLine(options.words) ? loadCredentials : loadOpsCredentials;
    const credentials = load(options.bot, terminal.env, "ops --bot");
    const session = {
      terminal,
      screen,
      options,
      call: connect({ credentials, wait: terminal.wait, say: screen.note }),
    };
    if (isShellLine(options.words)) return await runShellLine(session, credentials);

    outcome = withToolExitCode(await runLine(session), options.words);
  } catch (error) {
    const message = errorMessage(error);
    if (isUsageError(error)) outcome = { kind: "usage", message, hint: "For help: countersign ops --help" };
    else outcome = { kind: "unknown", message, hint: "Before you try again, look for the request in Slack." };
  }

  screen.finish(outcome);
  return exitCodeOf(outcome);
}

async function runLine(session: Session): Promise<Outcome> {
  const [verb = "", ...rest] = session.options.words;
  if (["wait", "request", "cancel"].includes(verb)) return runOnRequest(session, verb, rest);

  const context = await findContext(session);
  if (isRefusal(context)) return refusedOutcome(context);

  const outcome = await runInContext(session, context);
  if (context === null || exitCodeOf(outcome) === 0) return outcome;
  return (await import("./kubectl/elsewhere.ts")).withOtherNamespaces(session, context, outcome);
}

async function runInContext(session: Session, context: LocalContext | null): Promise<Outcome> {
  const prepared = await prepareLine(session, context);
  if (isRefusal(prepared)) return refusedOutcome(prepared);
  if ("kind" in prepared) return prepared;

  const outcome = await sendPrepared(session, prepared);
  return prepared.conclude?.(outcome) ?? outcome;
}

async function sendPrepared(session: Session, line: Prepared): Promise<Outcome> {
  const { screen } = session;
  for (const note of line.notes ?? []) screen.note(note);

  const answer = await send(session, line);
  const isTaken = answer.kind === "plan" || answer.kind === "text";
  const kept = await line.afterSend?.(isTaken ? "taken" : "not-taken");
  const withKept = (outcome: Outcome): Outcome => ({
    ...outcome,
    hint: [outcome.hint, kept].filter(Boolean).join("\n"),
  });
  if (answer.kind === "unconfirmed") {
    const message = `It is not known whether this became a request. ${answer.message}`;
    return withKept({ kind: "unknown", message, hint: "Look for it in Slack before you send it again." });
  }
  if (!isTaken) return withKept(refusedOutcome(answer));

  for (const note of answer.notes) screen.note(note);
  if (answer.kind !== "plan")
    return { kind: "answered", message: "", answer: answer.text, footer: answer.footer, exitCode: answer.exitCode };

  const outcome = await followNew(session, answer);
  if (!answer.isJoined || !outcome.plans?.at(-1)?.isWithdrawnByRun) return outcome;
  screen.note("The other run has withdrawn its request, so this one asks for itself.");
  return sendPrepared(session, line);
}

async function followNew(session: Session, { plan, isJoined }: PlanAnswer): Promise<Outcome> {
  if (isJoined && (plan.state === "denied" || plan.state === "cancelled"))
    return { ...(await follow(session, plan, "joined")), hint: turnedDownHint(plan) };

  if (isJoined) session.screen.note("The same change is requested already. This follows that request.");
  return withOutput(session, await follow(session, plan, isJoined ? "joined" : "own"));
}

function turnedDownHint({ endedAt, createdAt }: TerminalPlan): string {
  const until = plainTime((endedAt ?? createdAt) + hourMs);
  return [
    `That was an earlier request, and nobody was asked again. Until ${until}, the same change from here gets this answer.`,
    "Typing it in Slack makes a new request.",
  ].join("\n");
}

/** Prints what a command in a pod wrote, if a rule lets this client read it. */
async function withOutput(session: Session, outcome: Outcome): Promise<Outcome> {
  const plan = outcome.plans?.at(-1);
  if (!plan?.hasOutput || !["done", "failed"].includes(outcome.kind)) return outcome;

  const answer = await send(session, { words: ["output", plan.id], manifest: null, context: null });
  if (answer.kind !== "text")
    return { ...outcome, hint: `Its output is in Slack. ${"message" in answer ? answer.message : ""}` };

  for (const note of answer.notes) session.screen.note(note);
  return { ...outcome, answer: answer.text, footer: answer.footer };
}

async function runOnRequest(session: Session, verb: string, [id, ...others]: readonly string[]): Promise<Outcome> {
  const { call, options } = session;
  if (id === undefined || others.length > 0)
    throw new UsageError(`${verb} takes the id of one request, such as r-4k7m2qx.`);

  if (verb === "cancel") {
    const { answer, wasLost } = await call("countersign/withdraw", { id, reason: options.reason }, firstCall(session));
    if (answer.kind === "plan") return { ...planOutcome([answer.plan], answer.plan), kind: "answered" };
    return wasLost ? { ...refusedOutcome(answer), kind: "unknown" } : refusedOutcome(answer);
  }

  const { answer } = await call("countersign/plan", { id }, firstCall(session));
  if (answer.kind === "no-answer") return { kind: "unknown", message: answer.message };
  if (answer.kind !== "plan") return refusedOutcome(answer);

  const waits = options.waits && verb === "wait";
  return withOutput(session, await follow({ ...session, options: { ...options, waits } }, answer.plan, "joined"));
}
