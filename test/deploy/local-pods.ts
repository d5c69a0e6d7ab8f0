// Runs the pods of a release as processes, in place of a kubelet. The scheduler and the controllers decide which pods there are.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "../../src/cli/output.ts";
import { at, type Json, listAt, textAt } from "../../src/core/json/json.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { accountFile, claimFolder, type Machine, type PodProcess, prepareProcess } from "./pod-process.ts";

export interface LocalPodsOptions extends Omit<Machine, "find"> {
  readonly cluster: TestCluster;
  readonly namespace: string;
  /** What every process gets besides its pod's variables. */
  readonly env: Readonly<Record<string, string>>;
}

export interface LocalPods {
  /** Stops the processes of pods that are gone, empties deleted volumes, starts new pods, and runs those of Jobs to their end. */
  sync(): Promise<void>;
  /** What all processes have printed. */
  output(): string;
  stop(): Promise<void>;
}

export function startLocalPods({ cluster, namespace, env, ...machine }: LocalPodsOptions): LocalPods {
  const kubectl = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
  const running = new Map<string, () => Promise<unknown>>();
  const claims = new Map<string, string>();
  let printed = "";

  async function start(pod: Json, find: Machine["find"]): Promise<void> {
    const account = textAt(pod, "spec", "serviceAccountName");
    if (at(pod, "spec", "automountServiceAccountToken") === true) {
      const token = (await kubectl("create", "token", account)).trim();
      writeFileSync(
        accountFile(machine.root),
        kubeconfigText(cluster, [{ context: "pod", user: "pod", token }], "pod"),
      );
    }
    const made = prepareProcess({ ...machine, find }, pod);
    const all = { ...made, env: { ...env, ...made.env } };
    const [program = "", ...args] = all.command;
    const child = spawn(program, args, { env: all.env, cwd: machine.root, stdio: ["ignore", "pipe", "pipe"] });
    const started = Promise.withResolvers<void>();
    const from = printed.length;
    const onOutput = (text: Buffer): void => {
      printed += text;
      if (/countersign is listening|Waiting for SIGTERM/.test(printed.slice(from))) started.resolve();
    };
    for (const stream of [child.stdout, child.stderr]) stream.on("data", onOutput);
    const ended = once(child, "close");
    const exec = join(machine.root, "exec", textAt(pod, "metadata", "labels", "app.kubernetes.io/name"));
    running.set(uidOf(pod), () => {
      rmSync(exec, { force: true });
      child.kill();
      return ended;
    });
    if (isOfJob(pod)) return assert.deepEqual(await ended, [0, null], printed);
    writeFileSync(exec, execScript(all), { mode: 0o755 });
    // The cluster calls the pod ready at once, where a kubelet would wait for its probe.
    await Promise.race([started.promise, ended]);
  }

  async function stopAllBut(pods: readonly Json[]): Promise<void> {
    for (const [uid, stop] of running) if (!pods.some((pod) => uidOf(pod) === uid) && running.delete(uid)) await stop();
  }

  async function sync(): Promise<void> {
    const items = listAt(JSON.parse(await kubectl("get", "pods,pvc,configmaps,secrets", "-o", "json")), "items");
    const ofKind = (kind: string) => items.filter((one) => at(one, "kind") === kind);
    const pods = ofKind("Pod").filter(isDue);
    await stopAllBut(pods);
    for (const claim of ofKind("PersistentVolumeClaim")) {
      const name = textAt(claim, "metadata", "name");
      if (claims.get(name) !== uidOf(claim)) rmSync(claimFolder(machine.root, name), { recursive: true, force: true });
      claims.set(name, uidOf(claim));
    }
    const named = (kind: string, name: string) => ofKind(kind).find((one) => at(one, "metadata", "name") === name);
    // A pod waits for its Secrets.
    const hasSecrets = (pod: Json): boolean =>
      [
        ...JSON.stringify(at(pod, "spec")).matchAll(/"secretKeyRef":\{[^}]*"name":"([^"]+)"|"secretName":"([^"]+)"/g),
      ].every(([, one, other]) => named("Secret", one ?? other ?? "") !== undefined);
    for (const pod of pods.filter((one) => !running.has(uidOf(one)) && hasSecrets(one)))
      await start(pod, (kind, name) => named(kind, name) ?? assert.fail(`no ${kind} ${name}`));
  }

  mkdirSync(join(machine.root, "exec"), { recursive: true });
  return { sync, output: () => printed, stop: () => stopAllBut([]) };
}

const uidOf = (object: Json): string => textAt(object, "metadata", "uid");
const isOfJob = (pod: Json): boolean => at(listAt(pod, "metadata", "ownerReferences")[0], "kind") === "Job";

/** The reaper has tests of its own. */
const isDue = (pod: Json): boolean =>
  textAt(pod, "spec", "nodeName") !== "" &&
  textAt(pod, "metadata", "deletionTimestamp") === "" &&
  textAt(listAt(pod, "spec", "containers")[0], "name") !== "reaper";

/** Runs its arguments in the pod. As in the image, there is no shell and no tar. */
function execScript({ env, paths }: PodProcess): string {
  const variables = Object.entries(env).map(([name, value]) => shellWord(`${name}=${value}`));
  const sed = paths.map(
    ([from, to]) => `-e ${shellWord(`s#(^|[^[:alnum:]/-])${from}([^[:alnum:].-]|$)#\\1${to}\\2#g`)}`,
  );
  return `#!/bin/sh
[ "$1" = node ] || { echo "exec: $1: executable file not found" >&2; exit 126; }
shift
for word; do shift; set -- "$@" "$(printf %s "$word" | sed -E ${sed.join(" ")})"; done
exec env -i ${variables.join(" ")} ${shellWord(process.execPath)} "$@"
`;
}

/** A kubectl whose `-n NAMESPACE exec [-i] deployment/NAME -- …` runs in these pods. A pod's label has its Deployment's name. */
export const kubectlScript = (real: string, root: string): string => `#!/bin/sh
[ "$3" = exec ] || exec ${shellWord(real)} "$@"
shift 3
if [ "$1" = -i ]; then shift; else exec </dev/null; fi
pod=${shellWord(root)}/exec/\${1#deployment/}
[ -x "$pod" ] || { echo "no pod of $1 is running" >&2; exit 1; }
shift 2
exec "$pod" "$@"
`;
