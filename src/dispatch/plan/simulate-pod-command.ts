// Simulates the policy question of a command in a pod without a plan.

import type { NamedCommand } from "../../core/named/command.ts";
import { execTraits } from "../../core/policy/pod-commands.ts";
import type { Place, Question, StepQuestion } from "../../core/policy/policy.ts";
import { isTextParam } from "../../core/verbs/text-params.ts";

const { namedBy, risk } = execTraits.runsText;

/** Without a name it is a free command. Unless the places include a pod, the pod has its workload's labels. */
export function simulatePodCommand(typed: Question, namedCommands: readonly NamedCommand[] = []): Question {
  const question = { ...typed, args: plannedArgs(typed.args, namedCommands) };
  const { args, verb } = question;
  const given = question.places.map(({ operation: _, replicas: __, ...place }) => place);
  const risks = args[namedBy] ? question.risks : [...new Set([...question.risks, risk])];
  const workloads = given.filter(({ name, kind }) => name !== "" && kind !== "pod");
  const isJob = args.job !== undefined;
  const jobs = workloads.map((place): Place => ({ ...childPlace(place, "job.batch"), operation: "create" }));
  const hasPod = given.some(({ kind }) => kind === "pod");
  const pods = hasPod ? [] : workloads.map((place) => childPlace(place, "pod"));
  const places = [...given, ...(isJob ? jobs : pods)];
  if (isJob) {
    const steps = ["run", "apply"].map(
      (other): StepQuestion => ({ step: other, verb: other, typed: verb, verbKind: "change", args: {}, places, risks }),
    );
    return { ...question, args: { ...args, job: "true" }, places, risks, steps };
  }
  // An ephemeral container changes the pod.
  const changed = places.filter((place) => !workloads.includes(place));
  const implied = args.image === undefined ? {} : { implied: [{ verb: "apply", args: {}, places: changed }] };
  return { ...question, places, risks, ...implied };
}

const childPlace = (workload: Place, kind: string): Place => ({ ...workload, kind, name: `${workload.name}-00000` });

/** The arguments as rules see them in a plan: without the text, and with what a named command's entry fixes. */
function plannedArgs(args: Question["args"], namedCommands: readonly NamedCommand[]): Question["args"] {
  const seen = Object.fromEntries(Object.entries(args).filter(([key]) => !isTextParam(execTraits.runsText, key)));
  const entry = namedCommands.find(({ name }) => name === args[namedBy]?.toLowerCase());
  if (entry === undefined) return seen;
  const { name, container, image, job } = entry;
  return { ...seen, name, ...(container && { container }), ...(image && { image }), ...(job && { job: "true" }) };
}
