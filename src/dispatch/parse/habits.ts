// Maps verbs and flags that people know from kubectl and other tools to the bot's own commands.
import { type Refusal, refuse } from "../../core/refusal.ts";
import { isBuiltInKind } from "./kind-names.ts";

/** Working inside a container needs the person's own access. */
const ownAccess = "grant me ROLE on NAMESPACE for 1h";

const same = (verb: string, ...words: readonly string[]): readonly (readonly [string, string])[] =>
  words.map((word) => [word, verb] as const);

/**
 * Words → the verb that does it here; the rest of what was typed follows, or stands where `{}` is, and only its first word where
 * `{1}` is.
 */
const verbHabits: ReadonlyMap<string, string> = new Map([
  ...same("diagnose", "debug", "troubleshoot", "investigate", "check"),
  ...same("status", "inspect", "health", "wait"),
  ...same("describe", "show", "view", "info", "yaml"),
  ...same("set image {1} CONTAINER=IMAGE", "deploy", "release", "ship", "rollout", "upgrade", "update", "bump"),
  ...same("restart", "reboot", "bounce", "recycle", "reload"),
  ...same("get", "list", "ls"),
  ...same("logs", "tail", "stern"),
  ...same("search", "grep", "find"),
  ...same("delete", "remove", "rm", "destroy"),
  ...same("top pods", "cpu", "memory", "metrics", "usage"),
  ...same("approvals", "pending", "queue", "requests"),
  ...same("can-i", "permissions", "rights"),
  ...same("run", "trigger"),
  ...same("freeze", "lock"),
  ...same("unfreeze", "unlock", "thaw"),
  ...same("scale {1} N", "start", "replicas"),
  ...same("breakglass", "emergency"),
  ["revert", "rollback"],
  ["rollout undo", "rollback"],
  ["rollout restart", "restart"],
  ["rollout status", "status"],
  ["rollout history", "history"],
  ["rollout pause", "pause"],
  ["rollout resume", "resume"],
  ["auth can-i", "can-i"],
  ["auth whoami", "whoami"],
  ["cluster-info", "status"],
  ["ps", "get pods"],
  ["pods", "get pods"],
  ["nodes", "get nodes"],
  ["log", "logs"],
  ["stop", "scale {} 0"],
  ...same("apply", "create", "edit", "patch", "replace", "install", "expose", "autoscale"),
  ...same("apply", "label", "annotate", "taint"),
  ...same(ownAccess, "exec", "attach", "ssh", "shell", "bash", "sh", "cp", "port-forward", "proxy"),
]);

/** Verbs that take no words of their own here, whatever they take elsewhere. */
const alone: ReadonlySet<string> = new Set(["apply", "top pods", "approvals", ownAccess]);

/** Of verbs that are only near to what was meant. */
const nearReason: ReadonlyMap<string, string> = new Map([
  [ownAccess, "To use kubectl yourself, request temporary access."],
]);

export interface Habit {
  readonly typed: string;
  /** What to type here. */
  readonly command: string;
  /** Whether it can run as it is, without a placeholder in capitals. */
  readonly isWhole: boolean;
  /** An explanation, or "" if the verb does exactly what was meant. */
  readonly why: string;
}

/** null when the words are no habit that is known. */
export function habitOf(words: readonly string[]): Habit | null {
  const [first = "", second = ""] = words.map((word) => word.toLowerCase());
  if (first === "approve" || first === "deny") {
    const command = second === "" ? "approvals" : `request ${words[1]}`;
    return { typed: first, command, isWhole: true, why: "Approve or deny with the buttons on the request's card." };
  }
  if (first === "stop" && /^r-\w{7}(-\d+)?$/.test(second))
    return { typed: first, command: `stop run ${second}`, isWhole: true, why: "" };
  const pair = verbHabits.get(`${first} ${second}`);
  const verb = pair ?? verbHabits.get(first);
  if (verb === undefined) return null;
  const typed = pair === undefined ? first : `${first} ${second}`;
  const others = alone.has(verb) ? [] : words.slice(pair === undefined ? 1 : 2);
  // No target has more than a kind, a name and flags.
  const isTooMuch = verb.includes("{}") && others.length > 1 && !isBuiltInKind(second) && !others[1]?.startsWith("-");
  const rest = verb.includes("{1}") || isTooMuch ? (others[0] ?? "") : others.join(" ");
  const isInside = /\{1?\}/.test(verb);
  const after = verb.includes("{1}") || isTooMuch ? others.slice(1).join(" ") : "";
  // Not with more words after it, such as “at 18:00”: the command would do it now.
  const number = /^(?:to |--replicas[= ])?(\d+)(?: (?:-n|--cluster|--namespace)[= ]\S+| --dry-run)*$/i.exec(after)?.[1];
  const filled = verb.replace(/ N$/, ` ${number ?? "N"}`);
  const place = after.match(/(?<!\S)(?:-n|--cluster|--namespace)[= ]\S+/g) ?? [];
  const inside = [filled.replace(/\{1?\}/, () => rest || "TARGET"), ...place].join(" ");
  const command = isInside ? inside : `${verb} ${rest}`.trim();
  const isWhole = !/\b[A-Z]{4,}\b| N$/.test(filled) && (!isInside || rest !== "");
  return { typed, command, isWhole, why: nearReason.get(verb) ?? "" };
}

/** `undo` and `abort` are for Rollouts, but people also type them about a Deployment or a request. */
export function withHabit(refusal: Refusal, verb: string, typed: string): Refusal {
  const request = /^abort (r-\w{7})\b/.exec(typed)?.[1];
  const isRollback = verb === "undo" && (refusal.code === "wrong-kind" || refusal.code === "cluster-forbids");
  if (request === undefined && !isRollback) return refusal;
  const [what, command] = isRollback
    ? ["other workloads", typed.replace(verb, "rollback")]
    : ["a request", `cancel ${request}`];
  return refuse(refusal.code, refusal.message, `For ${what}, type \`/ops ${command}\``, [{ label: command, command }]);
}

/** Flags that kubectl has and no verb here, and what to do in their place. */
export const flagHabits: ReadonlyMap<string, string> = new Map([
  ["output", "For YAML: `/ops describe TARGET --yaml`. For all columns, add --wide."],
  ["follow", "Logs can't be followed. For new lines, repeat the command with --since 1m."],
  ["watch", "Repeat the command to see what changed."],
  ["filename", "Leave it out: a form opens for the manifest. Or attach the file to your message."],
  ["force", "Only apply has something like it: --conflicts take. Approvers see it."],
  ["context", "Use --cluster CLUSTER. List of clusters: `/ops status`"],
]);
