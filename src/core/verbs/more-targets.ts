// Defines the parameter with which a verb takes several objects as kubectl does, and splits such a command.

import { type Refusal, refuse } from "../refusal.ts";
import { counted } from "../text/plural.ts";
import type { AnyAction } from "./action.ts";
import { optionalRest, type Param } from "./params.ts";

type Args = Readonly<Record<string, string>>;
type WithParams = Pick<AnyAction, "params">;

/** The words after `target`. The verb lists this as `others`, and gets the exact names of all objects but the first. */
export const moreTargets = (maxTargets: number, summary: string): Param<readonly string[]> => ({
  ...optionalRest({ usage: "NAME", summary }),
  maxTargets,
  read: (text) => text?.match(/\S+/g) ?? [],
});

export const takesMoreTargets = ({ params }: AnyAction): boolean => params.others?.maxTargets !== undefined;

export const perTargetParam = ({ params }: WithParams): string | undefined =>
  Object.keys(params).find((key) => params[key]?.isPerTarget === true);

export function checkOneOrEach(numbers: number, workloads: number): Refusal | null {
  if (numbers === 1 || numbers === workloads) return null;
  const message = `The command has ${numbers} numbers for ${counted(workloads, "workload")}.`;
  return refuse("bad-argument", message, "Give one whole number, or one for each workload.");
}

/** The arguments of the command for each target alone, in their order. */
export function splitByTarget(action: WithParams, { others, ...args }: Args): readonly Args[] {
  const targets = [args.target ?? "", ...(others?.match(/\S+/g) ?? [])];
  const key = perTargetParam(action) ?? "";
  const values = args[key]?.split(",") ?? [];

  return targets.map((target, index) => {
    const value = values.length === targets.length ? values[index] : undefined;
    return value === undefined ? { ...args, target } : { ...args, target, [key]: value };
  });
}

/** The reverse of `splitByTarget`, also for a part of its result. */
export function joinTargets(action: WithParams, [first = {}, ...rest]: readonly Args[]): Args {
  if (rest.length === 0) return first;

  const joined = { ...first, others: rest.map(({ target }) => target).join(" ") };
  const key = perTargetParam(action);
  if (key === undefined || rest.every((args) => args[key] === first[key])) return joined;
  return { ...joined, [key]: [first, ...rest].map((args) => args[key]).join(",") };
}

/** With `-f`, the objects come from a manifest. The manifest itself is no argument, and is not stored. */
export function listsByManifest({ params }: WithParams, typed: Args, hasDocument: boolean): boolean {
  if (params.filename === undefined) return false;
  return typed.filename !== undefined || (hasDocument && typed.target === undefined);
}
