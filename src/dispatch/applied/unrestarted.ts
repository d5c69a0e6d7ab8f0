// Finds the configuration that unfinished requests of a release have written, and that running pods may still lack.

import { sameJson } from "../../core/json/digest.ts";
import { at } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isOfKind, type SavedWrite, type UnusedConfig } from "../../core/records/applied-release.ts";
import { isOver, type Request } from "../../core/records/request.ts";

export interface Landed {
  readonly request: Request;
  readonly writes: readonly SavedWrite[];
}

export const hasStopped = (request: Request): boolean => isOver(request) && request.state !== "done";

/** `stopped` are the release's last requests, newest first. */
export function listUnusedConfig(stopped: readonly Landed[]): readonly UnusedConfig[] {
  const renewed: string[] = [];
  return stopped.flatMap(({ request, writes }) => {
    const restarted = (request.execution?.restarts ?? []).filter(({ isDone }) => isDone).map(({ object }) => object);
    renewed.push(...restarted, ...writes.filter(rollsOut).map(({ object }) => fullName(object)));

    const config = request.plan.applied?.skipsRestarts ? [] : writes.filter(isConfig);
    return config.map((write) => ({ write, except: [...renewed] }));
  });
}

const isConfig = ({ object }: SavedWrite): boolean => isOfKind(object, "configmaps", "secrets");

const rollsOut = ({ before, after }: SavedWrite): boolean =>
  !sameJson(at(before, "spec", "template"), at(after, "spec", "template"));
