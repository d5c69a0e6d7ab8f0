// Lists which workload calls which Service, and how well the caller's state fits a call that fails.
import { memoizeWeak } from "../../../core/async/memoize.ts";
import { textAt } from "../../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../../core/kube/kube.ts";
import { dayMs, minuteMs } from "../../../core/time/duration.ts";
import { isTrue } from "../../../kubernetes/health/conditions.ts";
import { containersOf, isWanted } from "../../../kubernetes/health/containers.ts";
import { momentAt } from "../../../kubernetes/health/times.ts";
import { waitingInit } from "../awaited.ts";
import { linesOf } from "../logged.ts";
import { keyOf, nameOf } from "../named.ts";
import { isOverAndDone } from "../past-failures.ts";
import { selects, type World } from "../world.ts";
import { type Address, addressesOf, failedCallsOf, logSource } from "./addresses.ts";

export interface Call extends Address {
  readonly workload: KubeObject;
  /** Pods of one template that are all ready, or all not. */
  readonly pods: readonly KubeObject[];
  readonly pod: KubeObject;
  /** Undefined if it does not exist, or was not read. */
  readonly callee: KubeObject | undefined;
  /**
   * `proven`: its log or its waiting init container names the callee. `likely`: it fails, and nothing says why.
   * `none`: it is ready, or fails for another reason.
   */
  readonly harm: "proven" | "likely" | "none";
}

const startingMs = 2 * minuteMs;

/** Its program has run, so it can have called. */
function isFailingCaller(world: World, pod: KubeObject): boolean {
  if (isTrue(pod, "Ready") || isTrue(pod, "ContainersReady")) return false;
  const containers = containersOf(pod);
  if (containers.some(({ end }) => end?.reason === "OOMKilled")) return false;
  if (containers.some(({ end, isReady }) => end !== null && !isReady)) return true;
  const isRunning = textAt(pod, "status", "phase") === "Running" || waitingInit(pod) !== undefined;
  return isRunning && world.at - (momentAt(pod, "status", "startTime") ?? world.at) > startingMs;
}

export const callsOf = memoizeWeak((world: World): readonly Call[] => {
  const pods = world.all("Pod").filter((pod) => isWanted(pod) && !isOverAndDone(world, pod));
  const groups = Map.groupBy(
    pods,
    (pod) => `${keyOf(nameOf(world.controller(pod) ?? pod))} ${isFailingCaller(world, pod)}`,
  );
  return [...groups.values()].flatMap((alike) => {
    const pod = alike.find((one) => linesOf(world, one).some(Boolean)) ?? alike[0];
    return pod === undefined ? [] : callsOfPod(world, pod, alike);
  });
});

function callsOfPod(world: World, pod: KubeObject, pods: readonly KubeObject[]): readonly Call[] {
  const failed = failedCallsOf(world, pod);
  const words = new Set(
    failed.flatMap((line) => [...line.split(/[^\w-]+/), ...(line.match(/\d+\.\d+\.\d+\.\d+/g) ?? [])]),
  );
  const isLogged = (service: KubeObject | undefined): boolean =>
    words.has(textAt(service, "spec", "clusterIP") || "none ");
  // Programs often log the address that a name resolved to.
  const byAddress = (failed.length === 0 ? [] : world.all("Service")).filter(isLogged).map((service): Address => {
    const { namespace, name } = nameOf(service);
    return {
      service: { kind: "Service", namespace, name },
      host: name,
      port: null,
      isQualified: false,
      source: logSource,
      container: "",
    };
  });
  const isFailing = isFailingCaller(world, pod);
  // A program that exits logs why. If that is not a failed call, the callee is not to blame.
  const hasOtherReason =
    failed.length === 0 &&
    containersOf(pod).some(({ name, end }) => end !== null && end.exitCode < 128 && world.log(pod, name).trim() !== "");
  const addresses = Map.groupBy([...addressesOf(world, pod), ...byAddress], ({ service }) => keyOf(service));
  return [...addresses.values()].flatMap((same): readonly Call[] => {
    const address = same.find(({ port }) => port !== null) ?? same[0];
    if (address === undefined) return [];
    const callee = world.get(address.service);
    if (callee === undefined ? !world.isAbsent(address.service) : selects(callee, labelsOf(pod))) return [];
    const init = textAt(waitingInit(pod), "name");
    const isNamed =
      words.has(address.service.name) || isLogged(callee) || same.some((one) => init !== "" && one.container === init);
    const harm = !isFailing || hasOtherReason ? "none" : isNamed ? "proven" : "likely";
    return [{ ...address, workload: world.workload(pod), pods, pod, callee, harm }];
  });
}

/** “The variable STOCK_URL of frontage names stock.” */
export const formatCall = ({ source, workload, host, port }: Call): string =>
  `${source === logSource ? "The log" : source} of ${nameOf(workload).name} names ${host}${port === null ? "" : `:${port}`}.`;

/** A ready caller with a template older than this is assumed to do without the call. */
export const isNewCaller = (world: World, { pod }: Pick<Call, "pod">): boolean =>
  world.at - (momentAt(world.controller(pod) ?? pod, "metadata", "creationTimestamp") ?? 0) < dayMs;
