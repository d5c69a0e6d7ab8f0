// Recognises in a driver's log that one task failed while the others of its stage finished, as with skewed data.
import { counted } from "../../../core/text/plural.ts";
import type { Next } from "../finding.ts";

/** TaskSetManager's lines: `Finished task 2.0 in stage 4.0 (TID 6) in 245 ms on … (3/6)`. */
const taskEnd = /\b(Finished|Lost) task (\d+)\.\d+ in stage (\d+)\.\d+ \(TID(.*)/;

/** Returns a sentence about that task, or null. It judges the stage that lost a task last. */
export function loneFailure(log: string): string | null {
  const ends = log.split("\n").flatMap((line) => {
    const [, how, task = "", stage = "", rest = ""] = taskEnd.exec(line) ?? [];
    // Spark itself ends the other tasks of a job that it gives up.
    const isOwn = how !== undefined && !/TaskKilled|unrelated to the running tasks|Result is larger/.test(rest);
    return isOwn ? [{ isLost: how === "Lost", task, stage, rest }] : [];
  });
  const stage = ends.findLast(({ isLost }) => isLost)?.stage;
  const ofStage = ends.filter((one) => one.stage === stage);
  const finished = ofStage.filter(({ isLost }) => !isLost);
  // An executor takes all its tasks with it. Those that finished on another one were not at fault.
  const done = new Set(finished.map(({ task }) => task));
  const failed = new Set(ofStage.map(({ task }) => task).filter((task) => !done.has(task)));
  const last = finished.at(-1);
  if (failed.size !== 1 || last === undefined) return null;
  const count = Number(/\((\d+)\/\d+\)\s*$/.exec(last.rest)?.[1] ?? done.size);
  return `Only task ${[...failed].join()} of stage ${stage} failed, and ${counted(count, "other task")} of that stage finished.`;
}

export const spreadKeys: Next = {
  kind: "edit",
  message:
    "Check whether one key holds most of the rows. If so, filter or salt that key; for a join, see spark.sql.adaptive.skewJoin. More memory helps only until that partition grows.",
};
