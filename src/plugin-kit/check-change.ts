// Runs a plugin's change while each of its writes fails in each way, and judges what people would be told.
import { readOnlyHeader } from "../integrations/system/plugin/http-request.ts";
import { runCommand } from "./run-command.ts";
import type { Handler } from "./serve.ts";
import type { CheckOptions, CommandResult, Fake, FakeAnswer, FakeCall } from "./types.ts";

interface Fault {
  readonly description: string;
  readonly isApplied: boolean;
  readonly answer: FakeAnswer | "cut";
}

const faults: readonly Fault[] = [
  { description: "is lost before it arrives", isApplied: false, answer: "cut" },
  { description: "is refused with 403", isApplied: false, answer: { status: 403 } },
  { description: "is not applied and gets 503", isApplied: false, answer: { status: 503 } },
  { description: "is applied and its answer is lost", isApplied: true, answer: "cut" },
  { description: "is applied and a proxy answers 504", isApplied: true, answer: { status: 504 } },
];

interface Trial {
  readonly fault: Fault;
  /** The writes of a run without faults, and the index of the one that fails. */
  readonly writes: readonly string[];
  readonly index: number;
}

export async function checkChange(plugin: unknown, command: string, options: CheckOptions): Promise<void> {
  const clean = await runCommand(plugin, command, { ...options, fake: await options.createFake() });
  if (clean.outcome !== "done")
    throw new Error(`Without a fault, “${command}” ends as ${clean.outcome}: ${clean.text}`);
  const writes = listWrites(clean);
  if (writes.length === 0) throw new Error(`“${command}” sent no write through \`http\`, so nothing can be checked.`);
  const problems: string[] = [];
  for (const trial of writes.flatMap((_, index) => faults.map((fault) => ({ fault, writes, index })))) {
    const fake = withFault(await options.createFake(), trial);
    const result = await runCommand(plugin, command, { ...options, fake });
    const problem = findRepeat(result, trial) ?? findWrongOutcome(result, trial, options);
    if (problem !== null) problems.push(`- If ${writes[trial.index]} ${trial.fault.description}, ${problem}`);
  }
  if (problems.length > 0) throw new Error(`“${command}” is not safe:\n${problems.join("\n")}`);
}

/** The path does not tell: GraphQL has one for reads and writes. */
const isWrite = ({ method, headers }: FakeCall): boolean => method !== "GET" && headers[readOnlyHeader] === undefined;

const listWrites = ({ calls }: CommandResult): readonly string[] =>
  calls.filter(isWrite).map(({ method, path }) => `${method} ${path}`);

function withFault(fake: Fake, { fault, index }: Trial): Handler {
  let writeCount = 0;
  return async (call) => {
    if (!isWrite(call) || writeCount++ !== index) return fake(call);
    if (fault.isApplied) await fake(call);
    return fault.answer;
  };
}

function findRepeat(result: CommandResult, { writes, index }: Trial): string | null {
  const sent = listWrites(result);
  // A path may hold a new id each time, so only the methods are compared.
  const method = `${writes[index]?.split(" ")[0]} `;
  const count = (all: readonly string[]): number => all.filter((write) => write.startsWith(method)).length;
  return count(sent) > count(writes) ? "it is sent again. Don't retry in `apply`." : null;
}

function findWrongOutcome({ outcome }: CommandResult, trial: Trial, { leavesNoTrace }: CheckOptions): string | null {
  const isComplete = trial.fault.isApplied && trial.index === trial.writes.length - 1;
  if (!isComplete)
    return outcome === "done"
      ? "it ends as done. `apply` must not hide errors, and `check` must read the whole change from the server."
      : null;
  if (leavesNoTrace === true)
    return outcome === "unknown" ? null : `it ends as ${outcome}. Without a trace, \`check\` must say "pending".`;
  if (outcome === "done") return null;
  return `it ends as ${outcome}. \`check\` must find the change, and \`verify\` confirm it without \`learned\`. If the server can't tell, pass leavesNoTrace.`;
}
